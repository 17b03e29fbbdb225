#include "actors/programs/served_clock.h"

#include <chrono>
#include <cstdint>
#include <string>

#include <gtest/gtest.h>

#include "actors/programs/description/own_request.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/replicated/cluster_fixture.h"
#include "actors/types/codec.h"
#include "proto/ids.h"

namespace serving {

struct pay {};
struct till {
  using messages = troupe::types<pay>;
  static constexpr std::chrono::seconds idempotency_window{20};
  int64_t payments = 0;

  int64_t on(const pay& /*m*/) { return ++payments; }
  friend auto inspect(auto& f, till& t) { return TROUPE_FIELDS(f, t.payments); }
};

}  // namespace serving

TROUPE_MESSAGE_TYPES(320, serving::pay);

namespace troupe {
namespace {

class served_clock_test : public testing::Test {
 protected:
  static constexpr uint64_t start_ms = 5000, window_ms = 600'000, interval_ms = 30'000;

  served_clock_test() {
    batch_after(0);
    clock_.begin();
  }
  // Returns the outage.
  uint64_t batch_after(uint64_t ms) {
    clock_.set_leader(leader_);
    return clock_.advance(now_ += ms);
  }
  uint64_t served() const { return clock_.now().value - start_ms; }

  log_time now_{start_ms};
  leader_id leader_{term(1), node_id(1)};
  served_clock clock_{now_};
};

TEST_F(served_clock_test, an_idle_window_ends_in_time_after_twenty_batches) {
  EXPECT_FALSE(clock_.due());
  clock_.open_window(window_ms);
  uint64_t batches = 0;
  for (; clock_.due(); ++batches) ASSERT_EQ(batch_after(clock_.due().value - now_.value), 0U);
  EXPECT_EQ(batches, 20U);
  EXPECT_EQ(served(), window_ms);
}

TEST_F(served_clock_test, a_gap_that_is_longer_than_it_has_asked_for_does_not_count) {
  clock_.open_window(window_ms);
  constexpr uint64_t longest_ms = interval_ms + served_clock::max_delay_ms;
  EXPECT_EQ(batch_after(longest_ms), 0U);
  for (int outage = 0; outage < 100; ++outage) {
    EXPECT_EQ(clock_.at(now_ + longest_ms + 1), clock_.now());
    EXPECT_EQ(batch_after(longest_ms + 1), longest_ms + 1);
  }
  EXPECT_EQ(served(), longest_ms);
}

TEST_F(served_clock_test, each_election_takes_only_the_gap_before_it) {
  for (int election = 0; election < 100; ++election) {
    leader_.in += 1;
    EXPECT_EQ(batch_after(700), 700U);
    EXPECT_EQ(batch_after(300), 0U);
  }
  EXPECT_EQ(served(), 100U * 300);
}

TEST_F(served_clock_test, the_shortest_open_window_sets_the_interval) {
  clock_.open_window(window_ms);
  clock_.open_window(500);
  EXPECT_EQ(clock_.due(), now_ + served_clock::min_interval_ms);
  batch_after(500);
  EXPECT_EQ(clock_.due(), now_ + interval_ms);
}

TEST_F(served_clock_test, a_loaded_clock_has_the_outages_the_windows_and_the_leader) {
  clock_.open_window(window_ms);
  batch_after(window_ms);
  clock_ = codec::decode<served_clock>(codec::encode(clock_)).value();
  EXPECT_EQ(batch_after(10), 0U);
  EXPECT_EQ(served(), 10U);
  EXPECT_EQ(clock_.due(), now_ + interval_ms);
}

TEST_F(served_clock_test, before_it_begins_it_shows_log_time_and_asks_for_nothing) {
  clock_ = served_clock(now_);
  clock_.open_window(window_ms);
  batch_after(window_ms);
  EXPECT_EQ(clock_.now().value, now_.value);
  EXPECT_FALSE(clock_.due());
}

// A member of release 0.7.0 would handle the repeat, so every other must too.
TEST(actor_key_test, before_cluster_version_7_an_outage_uses_the_window_up) {
  const auto m = machine_of<serving::till>();
  const own_entry unapproved{own_request::idempotent{20'000}};
  frames keyed;
  keyed.add(bytes_of({unapproved.request,
                      codec::encode(idempotent_request{"k", 0, entry_of(serving::pay{})}),
                      unapproved.needed_version()}));
  for (int64_t round = 1; round <= 2; ++round) {
    frames results;
    hooks_of(*m).set_leader({term(round), node_id(1)}, /*follows_outage=*/false);
    m->set_time(log_time(round * 60'000));
    m->apply(log_index(round), keyed, results);
    EXPECT_EQ(value_in_result<int64_t>(*results.begin()), round);
  }
}

class actor_outage_test : public actor_cluster_test {
 protected:
  void SetUp() override {
    till_ = add_nodes<serving::till>(cluster_).front();
    ASSERT_EQ(pay(), "1");
  }
  std::string pay() { return ask(with_idempotency_key(till_, "k"), serving::pay{}); }

  cluster cluster_;
  replicated<serving::till> till_;
};

TEST_F(actor_outage_test, a_key_lasts_for_its_window_beside_the_time_in_which_all_were_stopped) {
  for (int outage = 0; outage < 3; ++outage) {
    time_.set_time(now() + std::chrono::minutes(12));
    pass(std::chrono::seconds(5));
    EXPECT_EQ(pay(), "1");
  }
  pass(std::chrono::seconds(15));
  EXPECT_EQ(pay(), "2");
}

TEST_F(actor_outage_test, a_gap_that_ends_with_a_new_leader_does_not_count_however_short) {
  for (int election = 0; election < 40; ++election) {
    pass(std::chrono::milliseconds(700));
    ASSERT_EQ(got(cluster_.leader().order(transfer{})).code, raft_errc::none);
    ASSERT_TRUE(run_until([&] { return cluster_.has_leader(); }));
  }
  EXPECT_EQ(pay(), "1");
}

}  // namespace
}  // namespace troupe
