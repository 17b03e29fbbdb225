#include "actors/core/roster.h"

#include <gtest/gtest.h>

#include "testing/core/samples.h"

namespace troupe::core {
namespace {

// Three voters from the start, then two memberships that are not known to be committed.
class roster_test : public testing::Test {
 protected:
  roster_test() {
    roster_.adopt(at(one, 4), majority_of(4));
    roster_.adopt(at(one, 6), majority_of(5));
  }

  const log_id first_{{}, log_index(1)};
  roster roster_{{{first_, majority_of(3)}}};
};

TEST_F(roster_test, the_last_membership_in_the_log_is_in_force_committed_or_not) {
  EXPECT_EQ(roster_.members(), majority_of(5));
  EXPECT_EQ(roster_.at(), (log_id{one, log_index(6)}));
}

TEST_F(roster_test, the_newest_membership_up_to_an_index_is_told) {
  EXPECT_EQ(roster_.newest_up_to(log_index(0)).second, membership());
  EXPECT_EQ(roster_.newest_up_to(log_index(3)).second, majority_of(3));
  EXPECT_EQ(roster_.newest_up_to(log_index(4)).second, majority_of(4));
  EXPECT_EQ(roster_.newest_up_to(log_index(5)).second, majority_of(4));
  EXPECT_EQ(roster_.newest_up_to(log_index(99)).second, majority_of(5));
}

TEST_F(roster_test, a_data_directory_stays_known_when_its_node_is_removed_and_added_again) {
  const std::map<node_id, member> one_node{{node_id(1), {"a", 11}}};
  const membership with({quorum::majority({node_id(1)})}, one_node);
  roster r{{{first_, with}, {{one, log_index(4)}, majority_of(2)}}};
  EXPECT_TRUE(r.names(node_id(1), 11));
  EXPECT_FALSE(r.names(node_id(1), 12));
  EXPECT_FALSE(r.names(node_id(2), 11));
}

// Two memberships remove voters 3 and 4, as after a change that was begun and cancelled.
TEST_F(roster_test, who_voted_before_memberships_that_may_be_uncommitted_may_stand) {
  roster_.truncate_after(log_index(5));
  roster_.adopt(at(two, 6), majority_of(3));
  roster_.adopt(at(two, 7), majority_of(2));
  for (const uint64_t committed : {0, 5})
    EXPECT_TRUE(roster_.may_stand(node_id(4), log_index(committed)));
  EXPECT_FALSE(roster_.may_stand(node_id(4), log_index(6)));
  EXPECT_TRUE(roster_.may_stand(node_id(3), log_index(6)));
  EXPECT_FALSE(roster_.may_stand(node_id(3), log_index(7)));
  EXPECT_TRUE(roster_.may_stand(node_id(2), log_index(7)));
  EXPECT_FALSE(roster_.may_stand(node_id(5), log_index(0)));
}

// Scenario 46.
TEST_F(roster_test, when_memberships_are_overwritten_the_last_one_that_is_left_is_in_force) {
  roster_.truncate_after(log_index(5));
  EXPECT_EQ(roster_.members(), majority_of(4));
  roster_.truncate_after(log_index(3));
  EXPECT_EQ(roster_.members(), majority_of(3));
  EXPECT_EQ(roster_.at(), first_);
}

// Scenario 46: both at once.
TEST_F(roster_test, a_membership_takes_the_place_of_all_that_it_overwrites) {
  roster_.truncate_after(log_index(3));
  roster_.adopt(at(two, 4), majority_of(2));
  EXPECT_EQ(roster_.members(), majority_of(2));
  roster_.truncate_after(log_index(3));
  EXPECT_EQ(roster_.members(), majority_of(3));
}

TEST_F(roster_test, a_membership_that_is_not_newer_is_not_adopted) {
  roster_.adopt(at(one, 4), majority_of(4));
  EXPECT_EQ(roster_.members(), majority_of(5));
}

}  // namespace
}  // namespace troupe::core
