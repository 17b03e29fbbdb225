// What `ctl health` says of hosts of groups.
#include "tools/ctl/report/host_health.h"

#include <gtest/gtest.h>

#include "actors/entities/program/keys.h"
#include "actors/protocol/messages/membership_proto.h"

namespace troupe::tools {
namespace {

// Three hosts with the group "g", which host 1 leads.
class host_health_test : public testing::Test {
 protected:
  host_health_test() {
    for (const auto& [id, address] : known_) {
      auto& r = *all_.replies[id].add_replicas();
      r.mutable_group()->set_name("g");
      r.set_leader(1);
      r.set_term(1);
      r.set_cluster(7);
      *r.mutable_members() = to_proto(core::membership::of_majority(known_));
    }
  }

  proto::HostReply& host(uint64_t id) { return all_.replies[node_id(id)]; }
  replica_info& replica(uint64_t id) { return *host(id).mutable_replicas(0); }
  std::string verdict(const std::vector<std::string>& names = {}) const {
    return health_text(assess(with_all_shards(by_group(known_, all_, names)), &cluster_map_));
  }

  host_addresses known_{{node_id(1), "a:1"}, {node_id(2), "b:1"}, {node_id(3), "c:1"}};
  host_survey all_;
  proto::ClusterMap cluster_map_;
};

TEST_F(host_health_test, a_dead_host_is_named_once_and_degrades_the_cluster) {
  EXPECT_EQ(verdict(), "healthy: 1 of 1 groups take writes, 3 of 3 hosts answer\n");
  all_.replies.erase(node_id(3));
  EXPECT_EQ(verdict(),
            "degraded: 1 of 1 groups take writes, 2 of 3 hosts answer\nhost 3 does not answer\n");
}

TEST_F(host_health_test, a_group_is_unavailable_when_its_leader_would_take_no_write) {
  replica(1).set_obstacle("the reason");
  EXPECT_TRUE(verdict().ends_with("group g is unavailable: the reason\n")) << verdict();
  replica(2).set_term(2);
  EXPECT_TRUE(verdict().ends_with("group g is unavailable: no leader\n")) << verdict();
}

TEST_F(host_health_test, hosts_of_entities_are_unavailable_until_all_shards_exist) {
  host(1).add_kinds()->set_name(entity_detail::kind_of_shards(2));
  for (const auto id : {1, 2, 3}) replica(id).mutable_group()->set_name("entities-0");
  EXPECT_EQ(verdict(),
            "unavailable: 1 of 2 groups take writes, 3 of 3 hosts answer\n"
            "group entities-1 is unavailable: no host that answers has a replica\n");
  for (const auto id : {1, 2, 3}) host(id).clear_replicas();
  EXPECT_TRUE(verdict().starts_with("unavailable: 0 of 2 groups")) << verdict();
}

TEST_F(host_health_test, a_forgotten_host_is_a_problem_while_it_is_a_member) {
  all_.replies.erase(node_id(3));
  known_.erase(node_id(3));
  EXPECT_TRUE(verdict().ends_with("host 3 is forgotten, but still a member of groups\n"));
}

TEST_F(host_health_test, a_managed_group_is_degraded_while_a_host_could_be_its_missing_voter) {
  for (const auto id : {1, 2, 3}) host(id).add_kinds()->set_replicas(3);
  *replica(1).mutable_members() =
      to_proto(core::membership::of_majority({{node_id(1), "a:1"}, {node_id(2), "b:1"}}));
  host(3).clear_replicas();
  EXPECT_TRUE(verdict().ends_with("group g is degraded: it has 2 of 3 voters\n")) << verdict();
  cluster_map_.add_drained(3);
  EXPECT_TRUE(verdict().starts_with("healthy")) << verdict();
}

TEST_F(host_health_test, a_survey_without_any_answer_is_no_cluster_without_groups) {
  const auto silence = [](auto&&...) { return admin_reply{raft_errc::unreachable}; };
  EXPECT_TRUE(
      absl::IsUnavailable(group_admin(silence, known_, duration()).look_for_all().status()));
}

TEST_F(host_health_test, a_second_group_of_the_name_is_noticed_outside_the_members) {
  *replica(1).mutable_members() = to_proto(core::membership::of_majority({{node_id(1), "a:1"}}));
  replica(1).set_term(2);
  replica(1).set_cluster(8);
  EXPECT_TRUE(verdict().ends_with("host 2 has a replica of another group of this name\n"));
}

TEST_F(host_health_test, a_leader_of_an_older_version_is_no_other_group) {
  replica(1).clear_cluster();
  EXPECT_TRUE(verdict().starts_with("healthy")) << verdict();
}

TEST_F(host_health_test, full_disks_count_although_the_group_sleeps) {
  host(2).set_disk_full(true);
  EXPECT_TRUE(verdict().starts_with("degraded")) << verdict();
  host(3).set_disk_full(true);
  EXPECT_TRUE(verdict().ends_with("for lack of free space\n")) << verdict();
}

TEST_F(host_health_test, a_group_whose_hosts_are_all_down_is_not_overlooked) {
  EXPECT_TRUE(verdict({"g", "h"}).starts_with("unavailable: 1 of 2 groups")) << verdict({"h"});
}

TEST_F(host_health_test, the_problem_of_one_replica_hides_no_other) {
  for (const auto id : {1, 2}) replica(id).set_problem("held");
  replica(3).set_problem("set aside");
  EXPECT_TRUE(verdict().ends_with("host 1 reports: held; host 3 reports: set aside\n"))
      << verdict();
}

TEST_F(host_health_test, what_a_machine_threw_stays_text) {
  replica(2).set_failure("\x1b[2J");
  EXPECT_TRUE(verdict().ends_with("group g is degraded: host 2 has failed: \\x1b[2J\n"));
}

}  // namespace
}  // namespace troupe::tools
