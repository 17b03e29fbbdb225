#include "actors/core/timekeeper.h"

#include <gtest/gtest.h>

#include "testing/core/samples.h"

namespace troupe::core {
namespace {

// Node 1 leads three nodes. Its first entry is 6, and its clock shows noon at the election.
class timekeeper_test : public testing::Test {
 protected:
  static constexpr log_time noon{1'700'000'000'000};

  timekeeper_test() { leader_.on_appended({at(led_by(4), 6), 0}, time_zero); }

  static clock_reading after(int64_t passed_ms, int64_t suspended_ms = 0, int64_t set_ms = 0) {
    return {noon + static_cast<uint64_t>(passed_ms + suspended_ms),
            {std::chrono::milliseconds(suspended_ms), std::chrono::milliseconds(set_ms)},
            time_zero + ms(passed_ms)};
  }
  // The log had this time at the election; 0: it has none.
  timekeeper keeper(log_time log, timekeeper::options o = {}) const {
    o.clock.note(log, time_zero);
    return {leader_, o, after(0)};
  }
  // A follower acknowledges the first entry.
  void answer(uint64_t from, log_time clock, instant now = time_zero) {
    leader_.on_clock(node_id(from), clock, now, now);
    leader_.on_flushed(at(led_by(4), 6), now);
    leader_.on_acked(node_id(from), at(led_by(4), 6), now, 0, now);
  }

  leadership leader_{won(4, 1), majority_of(3), {}, {at(two, 5), 0}, {}, time_zero};
};

TEST_F(timekeeper_test, no_command_is_sealed_until_the_clocks_of_a_quorum_are_known) {
  auto time = keeper(noon);
  EXPECT_FALSE(time.learn(time.agreed(after(0))));
  EXPECT_FALSE(time.is_right());
  answer(2, noon);
  EXPECT_TRUE(time.learn(time.agreed(after(0))));
  EXPECT_TRUE(time.is_right());
  EXPECT_FALSE(time.learn(time.agreed(after(1)))) << "that is no news";
}

TEST_F(timekeeper_test, a_new_log_gets_its_time_from_the_clocks_of_a_quorum) {
  auto time = keeper({});
  EXPECT_EQ(time.seal(after(0)), log_time());
  answer(2, noon);
  EXPECT_EQ(time.seal(after(0)), noon);
}

TEST_F(timekeeper_test, a_log_that_is_behind_a_quorums_clocks_catches_up_with_the_next_batch) {
  auto time = keeper(noon - 60'000);
  answer(2, noon);
  EXPECT_TRUE(time.is_behind(time_zero, time.agreed(after(0))));
  EXPECT_EQ(time.seal(after(0)), noon);
  EXPECT_FALSE(time.is_behind(time_zero, time.agreed(after(0))));
}

TEST_F(timekeeper_test, the_time_of_a_suspension_passes_in_the_log_and_must_be_told) {
  auto time = keeper(noon);
  time.on_reading(after(10, /*suspended_ms=*/5000));
  EXPECT_EQ(time.at(time_zero + ms(10)), noon + 5010);
  EXPECT_EQ(time.resumed(), time_zero + ms(10));
  EXPECT_TRUE(time.is_untold());
  EXPECT_EQ(time.seal(after(10, 5000)), noon + 5010);
  EXPECT_FALSE(time.is_untold());
}

TEST_F(timekeeper_test, a_clock_that_is_set_forward_voids_older_answers_but_moves_no_expiry) {
  auto time = keeper(noon);
  time.on_reading(after(5, 0, /*set_ms=*/-5000));
  EXPECT_EQ(time.resumed(), instant()) << "no pause sets a clock back";
  time.on_reading(after(10, 0, /*set_ms=*/5000));
  EXPECT_EQ(time.resumed(), time_zero + ms(10));
  EXPECT_EQ(time.at(time_zero + ms(10)), noon + 10);
}

TEST_F(timekeeper_test, the_offset_waits_for_a_commit_and_for_the_time_in_a_restored_state) {
  auto time = keeper(noon), restored = keeper(noon, {.is_behind_snapshot = true});
  EXPECT_FALSE(time.compare_clocks(after(0)));
  answer(2, noon);
  EXPECT_TRUE(time.compare_clocks(after(0)));
  EXPECT_EQ(time.known_offset(), std::chrono::seconds(0));
  EXPECT_FALSE(restored.compare_clocks(after(0)));
  restored.on_state(noon + 60'000, time_zero);
  EXPECT_TRUE(restored.compare_clocks(after(0)));
  EXPECT_EQ(restored.known_offset(), std::chrono::seconds(60));
}

TEST_F(timekeeper_test, clocks_that_were_reported_before_a_suspension_change_no_offset) {
  auto time = keeper(noon);
  answer(2, noon);
  EXPECT_FALSE(time.compare_clocks(after(10, /*suspended_ms=*/60'000)));
  EXPECT_FALSE(time.known_offset());
}

TEST_F(timekeeper_test, anything_may_be_due_until_the_machine_has_said_what_is) {
  auto time = keeper(noon);
  EXPECT_TRUE(time.is_due(time_zero));
  time.on_due(noon + 100);
  EXPECT_FALSE(time.is_due(time_zero + ms(99)));
  EXPECT_TRUE(time.is_due(time_zero + ms(100)));
  time.seal(after(100));
  EXPECT_FALSE(time.is_due(time_zero + ms(100)));
  EXPECT_TRUE(time.is_due(time_zero + ms(101)));
  time.on_due({});
  EXPECT_FALSE(time.is_due(time_zero + ms(101)));
}

TEST_F(timekeeper_test, the_next_look_is_when_it_is_due_within_bounds) {
  auto time = keeper(noon);
  time.on_due(noon + 100);
  EXPECT_EQ(time.next_look(time_zero), time_zero + ms(100));
  EXPECT_EQ(time.next_look(time_zero + ms(200)), time_zero + ms(210));
  time.on_due(log_time(UINT64_MAX));
  EXPECT_EQ(time.next_look(time_zero), time_zero + std::chrono::hours(24));
  time.on_due({});
  EXPECT_EQ(time.next_look(time_zero), std::nullopt);
}

}  // namespace
}  // namespace troupe::core
