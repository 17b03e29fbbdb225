#include "actors/core/result_history.h"

#include <gtest/gtest.h>

namespace troupe::core {
namespace {

// The log has batches of three entries. A result is 1, except in the batch that ends at `odd`.
class result_history_test : public testing::Test {
 protected:
  static log_tail end_at(uint64_t index) { return {{{}, log_index(index)}, index * 77}; }
  static std::optional<entry_range> run(mark_table& table, uint64_t from, uint64_t to,
                                        uint64_t odd = 0) {
    result_history history(table, table.sorted());
    history.jump_to(end_at(from));
    for (auto i = from + 3; i <= to; i += 3) {
      if (const auto found = history.add(end_at(i), i == odd ? 2 : 1)) return found;
      if (i % snapshot_every == 0 && !history.is_replaying())
        history.mark_snapshot(log_index(i - snapshot_every));
    }
    return std::nullopt;
  }

  static constexpr uint64_t snapshot_every = 9999;
  mark_table own_{}, other_{};
};

TEST_F(result_history_test,
       any_changed_batch_is_found_within_a_tenth_of_its_age_and_changes_no_mark) {
  constexpr uint64_t last = 6000;
  ASSERT_FALSE(run(own_, 0, last));
  for (uint64_t odd = last; odd > 100; odd -= 93) {
    const auto [from, to] = run(own_, 0, last, odd).value_or(entry_range());
    EXPECT_TRUE(from.value <= odd && odd <= to.value) << odd;
    EXPECT_LE(to.value - from.value, 5 + (last - odd) / 10) << odd;
  }
  EXPECT_FALSE(run(own_, 0, last));
}

TEST_F(result_history_test, the_first_batch_after_either_of_the_last_two_snapshots_is_checked) {
  run(own_, 0, 39'000);
  for (const auto at : {2 * snapshot_every, 3 * snapshot_every}) {
    EXPECT_FALSE(run(own_, at, 39'000));
    EXPECT_TRUE(run(own_, at, 39'000, at + 3));
  }
}

TEST_F(result_history_test, a_replay_from_between_two_marks_is_checked_from_the_next_one) {
  run(own_, 0, 6000);
  EXPECT_FALSE(run(own_, 1002, 6000));
  EXPECT_TRUE(run(own_, 1002, 6000, 3000));
}

TEST_F(result_history_test, a_torn_mark_is_no_difference) {
  run(own_, 0, 600);
  for (size_t i = 0; i < own_.slots.size(); i += 2) ++own_.slots[i].sum;
  EXPECT_FALSE(run(own_, 0, 600));
}

TEST_F(result_history_test, members_compare_what_both_have_applied_wherever_they_began) {
  run(own_, 0, 900, 30);
  run(other_, 300, 912, 897);
  const auto found = compare_results(own_.sorted(), other_.sorted(), {});
  EXPECT_EQ(found.difference, (entry_range{log_index(895), log_index(897)}));
  EXPECT_EQ(found.reached, log_index(900));
  EXPECT_FALSE(compare_results(own_.sorted(), other_.sorted(), log_index(897)).difference);
}

}  // namespace
}  // namespace troupe::core
