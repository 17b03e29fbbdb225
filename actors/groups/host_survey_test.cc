#include "actors/groups/host_survey.h"

#include <gtest/gtest.h>

#include "actors/messages/membership_proto.h"

namespace troupe {
namespace {

// A replica of a group with this cluster id, in which the hosts `voters` vote.
replica_info replica_of(uint64_t founding, const std::set<uint64_t>& voters) {
  std::map<node_id, std::string> addresses;
  for (const auto id : voters) addresses[node_id(id)] = "host:" + std::to_string(id);
  replica_info r;
  r.set_cluster(7);
  r.set_founding(founding);
  *r.mutable_members() = to_proto(core::membership::of_majority(addresses));
  return r;
}

// The replicas are those of the hosts 1, 2, and so on.
size_t quorums_among(const std::vector<replica_info>& replicas) {
  host_survey survey;
  for (const auto& r : replicas) {
    const node_id host(survey.replies.size() + 1);
    *survey.replies[host].add_replicas() = r;
  }
  return survey.count_quorums();
}

TEST(host_survey_test,
     replicas_with_one_cluster_id_are_unrelated_only_if_both_founding_ids_differ) {
  EXPECT_TRUE(is_unrelated(replica_of(11, {1}), replica_of(12, {1})));
  EXPECT_FALSE(is_unrelated(replica_of(11, {1}), replica_of(11, {1})));
  EXPECT_FALSE(is_unrelated(replica_of(0, {1}), replica_of(12, {1})));
  EXPECT_FALSE(is_unrelated(replica_of(11, {1}), replica_of(0, {1})));
}

TEST(host_survey_test, replicas_of_two_foundings_do_not_add_up_to_a_quorum) {
  const auto earlier = replica_of(11, {1, 2, 3}), later = replica_of(12, {1, 2, 3});
  EXPECT_EQ(quorums_among({earlier, later}), 0);
  EXPECT_EQ(quorums_among({earlier, later, later}), 1);
  EXPECT_EQ(quorums_among({replica_of(0, {1, 2, 3}), later}), 1) << "host 1 has an older release";
}

TEST(host_survey_test, each_founding_that_can_elect_a_leader_is_counted) {
  const auto earlier = replica_of(11, {1, 2, 3}), later = replica_of(12, {2, 3, 4});
  EXPECT_EQ(quorums_among({earlier, earlier, later, later}), 2);
}

}  // namespace
}  // namespace troupe
