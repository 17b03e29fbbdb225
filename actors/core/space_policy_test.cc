#include "actors/core/space_policy.h"

#include <gtest/gtest.h>

#include "testing/core/samples.h"

namespace troupe::core {
namespace {

TEST(space_policy_test, a_leader_is_short_of_space_when_no_write_quorum_has_any) {
  space_policy space;
  space.on_follower_disk(node_id(2), true);
  EXPECT_FALSE(space.recount(majority_of(3)));
  EXPECT_TRUE(space.admit(100, /*frees_space=*/false));
  space.on_follower_disk(node_id(3), true);
  EXPECT_TRUE(space.recount(majority_of(3)));
  EXPECT_FALSE(space.admit(100, /*frees_space=*/false));
  EXPECT_TRUE(space.admit(100, /*frees_space=*/true));
  EXPECT_TRUE(space.recount(majority_of(5)));
  EXPECT_FALSE(space.is_short());
}

TEST(space_policy_test, another_leader_could_write_if_a_quorum_without_this_one_has_space) {
  space_policy space;
  EXPECT_FALSE(space.has_space_without(node_id(1), majority_of(2)));
  EXPECT_TRUE(space.has_space_without(node_id(1), majority_of(3)));
  space.on_follower_disk(node_id(2), true);
  EXPECT_FALSE(space.has_space_without(node_id(1), majority_of(3)));
}

TEST(space_policy_test, short_commands_still_fit_when_long_ones_have_used_up_the_reserve) {
  space_policy space;
  ASSERT_TRUE(space.on_own_disk({true, KiB(100), 1}));
  ASSERT_TRUE(space.recount(majority_of(3)));
  uint64_t admitted = 0;
  while (space.admit(1000, true)) admitted += 1000;
  EXPECT_GT(admitted, 0);
  EXPECT_LT(admitted, KiB(50).value);
  EXPECT_TRUE(space.admit(8, true));
}

TEST(space_policy_test, only_a_new_reading_renews_what_may_be_spent) {
  space_policy space;
  space.on_own_disk({true, KiB(100), 1});
  space.take(KiB(60));
  EXPECT_FALSE(space.on_own_disk({true, KiB(100), 1}));
  EXPECT_EQ(space.spare(), byte_count(0));
  space.on_own_disk({true, KiB(40), 2});
  EXPECT_EQ(space.spare(), KiB(20));
}

TEST(space_policy_test, a_full_disk_takes_a_limited_number_of_entries_that_tell_the_time) {
  space_policy space;
  space.on_own_disk({true, KiB(100), 1});
  int told = 0;
  for (; space.may_tell_time() && told < 1'000'000; ++told) space.on_time_told();
  EXPECT_EQ(told, 50'000);
  space.on_own_disk({false, {}, 2});
  EXPECT_TRUE(space.may_tell_time());
}

TEST(space_policy_test, the_shortage_ends_when_a_follower_has_space_again) {
  space_policy space;
  space.on_follower_disk(node_id(2), true);
  ASSERT_TRUE(space.recount(majority_of(2)));
  space.on_follower_disk(node_id(2), false);
  EXPECT_TRUE(space.recount(majority_of(2)));
  EXPECT_FALSE(space.is_short());
}

}  // namespace
}  // namespace troupe::core
