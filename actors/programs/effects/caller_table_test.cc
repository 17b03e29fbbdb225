#include "actors/programs/effects/caller_table.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using admission = caller_table::admission;

class caller_table_test : public testing::Test {
 protected:
  static constexpr uint64_t start = 1'700'000'000'000, idle = start + caller_table::min_idle_ms;

  admission call(uint64_t caller, uint64_t since, uint64_t now, std::string result = "r") {
    const auto verdict = table_.begin_batch(caller, 1, since, now);
    if (verdict == admission::admitted && !table_.earlier_result(caller, 1))
      table_.keep_result(caller, 1, 7, std::move(result));
    return verdict;
  }
  void fill() {
    for (uint64_t caller = 1; caller <= caller_table::max_callers; ++caller)
      ASSERT_EQ(call(caller, start, start), admission::admitted);
  }

  caller_table table_;
};

TEST_F(caller_table_test, the_entries_of_an_older_release_forget_no_caller) {
  fill();
  EXPECT_EQ(call(0, idle, idle), admission::admitted);
  EXPECT_EQ(table_.size(), caller_table::max_callers + 1);
}

TEST_F(caller_table_test, a_full_table_forgets_only_idle_callers_and_handles_no_call_twice) {
  table_.begin_forgetting(start);
  fill();
  EXPECT_EQ(call(0, idle - 1, idle - 1), admission::full);
  EXPECT_EQ(call(5, start, idle - 1), admission::admitted);
  EXPECT_EQ(call(0, idle, idle), admission::admitted);
  EXPECT_EQ(table_.size(), 2U);
  EXPECT_EQ(table_.earlier_result(5, 1), "r");

  auto loaded = codec::decode<caller_table>(codec::encode(table_)).value();
  ASSERT_TRUE(loaded.load_uses(table_.save_uses()));
  table_ = loaded;
  EXPECT_EQ(call(6, start, idle), admission::forgotten) << "it repeats the call from before";
  EXPECT_EQ(call(6, 0, idle), admission::forgotten) << "release 0.4.0 does not say since when";
  EXPECT_EQ(call(6, idle, idle), admission::admitted);
}

TEST_F(caller_table_test, beyond_their_bound_the_oldest_results_count_as_lost) {
  const std::string large(caller_table::max_result_bytes / 8, 'x');
  for (uint64_t caller = 1; caller <= 8; ++caller) call(caller, start, start + caller, large);
  EXPECT_EQ(table_.earlier_result(1, 1), caller_table::lost_result());
  EXPECT_TRUE(table_.earlier_result(8, 1) == large);
}

}  // namespace
}  // namespace troupe
