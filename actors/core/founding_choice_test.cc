#include "actors/core/founding_choice.h"

#include <gtest/gtest.h>

#include "actors/core/roster.h"
#include "testing/core/samples.h"

namespace troupe::core {
namespace {

constexpr founding_id no_founding, earlier_founding(11), unused_founding(22);

class founding_choice_test : public testing::Test {
 protected:
  founding_id chosen() { return choice_.choose(majority_of(3), log_index(9)); }

  founding_choice choice_{node_id(1), no_founding, unused_founding};
};

TEST_F(founding_choice_test, a_new_cluster_gets_an_id_at_once_and_keeps_it) {
  EXPECT_EQ(choice_.choose(majority_of(3), log_index(1)), unused_founding);
  choice_.on_report(node_id(2), std::nullopt);
  EXPECT_EQ(chosen(), unused_founding);
}

TEST_F(founding_choice_test, an_existing_cluster_gets_one_when_all_members_report_none) {
  choice_.on_report(node_id(2), no_founding);
  EXPECT_EQ(chosen(), no_founding) << "node 3 is down";
  choice_.on_report(node_id(3), std::nullopt);
  EXPECT_EQ(chosen(), no_founding) << "node 3 runs an older release";
  choice_.on_report(node_id(2), std::nullopt);
  choice_.on_report(node_id(3), no_founding);
  EXPECT_EQ(chosen(), no_founding) << "node 2 was rolled back";
  choice_.on_report(node_id(2), no_founding);
  EXPECT_EQ(chosen(), unused_founding);
}

TEST_F(founding_choice_test, an_id_that_an_older_leader_dropped_returns_if_any_member_has_it) {
  choice_.on_report(node_id(2), earlier_founding);
  EXPECT_EQ(chosen(), earlier_founding);
  choice_ = {node_id(1), earlier_founding, unused_founding};
  EXPECT_EQ(chosen(), earlier_founding);
}

TEST_F(founding_choice_test, a_log_has_its_id_also_behind_a_membership_without_it) {
  auto named = majority_of(3);
  named.set_founding(earlier_founding);
  roster log{
      {{{{}, log_index(1)}, majority_of(3)}, {at(one, 2), named}, {at(two, 5), majority_of(4)}}};
  EXPECT_EQ(log.founding_up_to(log_index(1)), no_founding);
  EXPECT_EQ(log.founding_up_to(log_index(2)), earlier_founding);
  EXPECT_EQ(log.founding(), earlier_founding);
  log.truncate_after(log_index(1));
  EXPECT_EQ(log.founding(), no_founding);
}

}  // namespace
}  // namespace troupe::core
