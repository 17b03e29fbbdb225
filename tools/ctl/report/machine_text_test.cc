#include "tools/ctl/report/machine_text.h"

#include <gtest/gtest.h>

namespace troupe::tools {
namespace {

status member_in(cluster_version cluster, cluster_version supported) {
  status s;
  s.members.set_version(cluster);
  s.machine.offer.cluster = supported;
  return s;
}

TEST(machine_text_test, the_members_that_hold_back_the_cluster_version_are_named) {
  const auto three = cluster_version::envelopes, four = cluster_version::lives;
  member_statuses members{{node_id(1), member_in(three, four)},
                          {node_id(2), member_in(cluster_version::none, three)},
                          {node_id(3), std::nullopt}};
  EXPECT_TRUE(describe_versions(members).text.ends_with(
      "\nthe cluster version is 3; the newest is 4; node 2 lacks it; node 3 has not answered\n"));
  members[node_id(1)] = member_in(four, four);
  EXPECT_EQ(pending_rise_text(members), "");
}

}  // namespace
}  // namespace troupe::tools
