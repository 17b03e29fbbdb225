#include "actors/hosts/host_survey.h"

#include <gtest/gtest.h>

#include "actors/hosts/group_admin.h"
#include "actors/protocol/messages/membership_proto.h"

namespace troupe {
namespace {

// A replica of a group with this cluster id, in which the hosts `voters` vote.
replica_info replica_of(uint64_t founding, const std::set<uint64_t>& voters) {
  std::map<node_id, std::string> addresses;
  for (const auto id : voters) addresses[node_id(id)] = "host:" + std::to_string(id);
  replica_info r;
  r.mutable_group()->set_name("g");
  r.mutable_group()->set_kind("k");
  r.mutable_group()->set_generation(1);
  r.set_cluster(7);
  r.set_founding(founding);
  *r.mutable_members() = to_proto(core::membership::of_majority(addresses));
  return r;
}

// The replicas are those of the hosts 1, 2, and so on.
host_survey survey_of(const std::vector<replica_info>& replicas) {
  host_survey survey;
  for (const auto& r : replicas) {
    const node_id host(survey.replies.size() + 1);
    *survey.replies[host].add_replicas() = r;
  }
  survey.find_foreign(survey);
  return survey;
}

size_t quorums_among(const std::vector<replica_info>& replicas) {
  return survey_of(replicas).count_quorums();
}

// Of a host of the cluster 1, 2, 3 in which the data directories are `directories` plus the id.
proto::HostReply reply_of(uint64_t host, uint64_t directories, const replica_info& r) {
  proto::HostReply reply;
  reply.set_changed(false);
  reply.set_incarnation(directories + host);
  *reply.add_replicas() = r;
  for (const uint64_t id : {1, 2, 3}) {
    reply.add_cluster(id);
    auto* met = reply.add_met();
    met->set_id(id);
    met->set_incarnation(directories + id);
  }
  return reply;
}

// Creates the group at the hosts that answer. Counts the orders to stop at the hosts 1 and 2.
absl::Status create_at(const std::map<uint64_t, proto::HostReply>& hosts, size_t& stops) {
  const auto call = [&](node_id host, const std::string&, const admin_request& m) {
    if (!hosts.contains(host.value)) return admin_reply{raft_errc::unreachable};
    proto::HostRequest request;
    EXPECT_TRUE(request.ParseFromString(std::get<host_command>(m.command).bytes));
    stops += request.has_stop() && host != node_id(3) ? 1 : 0;
    return admin_reply{.bytes = hosts.at(host.value).SerializeAsString()};
  };
  const host_addresses all{{node_id(1), "a:1"}, {node_id(2), "b:1"}, {node_id(3), "c:1"}};
  return group_admin(call, all, std::chrono::milliseconds(50)).create("g", "k", all);
}

replica_info record_of_end() {
  replica_info ended;
  *ended.mutable_group() = replica_of(0, {1}).group();
  ended.mutable_group()->set_state(proto::Group::REMOVED);
  return ended;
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

TEST(host_survey_test, the_term_of_another_founding_does_not_hide_the_leader) {
  auto current = replica_of(12, {1, 2, 3}), earlier = replica_of(11, {1, 2, 3});
  current.set_leader(1);
  current.set_term(2);
  earlier.set_term(9);
  EXPECT_EQ(survey_of({current, current, earlier}).leader(), node_id(1));
}

TEST(host_survey_test, the_end_of_a_group_in_an_earlier_cluster_deletes_no_replica) {
  const auto live = replica_of(12, {1, 2, 3});
  std::map<uint64_t, proto::HostReply> hosts{{1, reply_of(1, 100, live)},
                                             {2, reply_of(2, 100, live)},
                                             {3, reply_of(3, 200, record_of_end())}};
  size_t stops = 0;
  EXPECT_EQ(create_at(hosts, stops), absl::OkStatus());
  hosts.erase(2);
  EXPECT_TRUE(absl::IsUnavailable(create_at(hosts, stops))) << "no quorum shows which is right";
  EXPECT_EQ(stops, 0);
}

TEST(host_survey_test, the_end_of_a_group_in_this_cluster_deletes_the_replicas_that_missed_it) {
  const auto live = replica_of(12, {1, 2, 3});
  size_t stops = 0;
  EXPECT_EQ(create_at({{1, reply_of(1, 100, live)},
                       {2, reply_of(2, 100, live)},
                       {3, reply_of(3, 100, record_of_end())}},
                      stops),
            absl::OkStatus());
  EXPECT_EQ(stops, 2);
}

}  // namespace
}  // namespace troupe
