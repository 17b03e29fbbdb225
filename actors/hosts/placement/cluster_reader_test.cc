#include "actors/hosts/placement/cluster_reader.h"

#include <gtest/gtest.h>

#include "actors/hosts/placement/cluster_map_machine.h"
#include "actors/protocol/messages/membership_proto.h"

namespace troupe::planning {
namespace {

using namespace std::chrono_literals;

// One group on the hosts 1 to 3, which host 1 leads.
class cluster_reader_test : public testing::Test {
 protected:
  cluster_reader_test() {
    for (const auto& [id, address] : known_) add_replica(id.value);
  }

  replica_info& add_replica(uint64_t host) {
    auto& reply = survey_.replies[node_id(host)];
    reply.set_id(host);
    auto& r = *reply.add_replicas();
    r.mutable_group()->set_name("g");
    r.set_leader(1);
    r.set_cluster(7);
    r.set_members_committed(true);
    *r.mutable_members() = to_proto(core::membership::of_majority(known_));
    return r;
  }
  cluster_reader::reading read_after(duration time) {
    now_ += time;
    return reader_.read({survey_, known_, cluster_map_, [this](node_id) { return silence_; }},
                        now_);
  }

  const host_addresses known_{{node_id(1), "a"}, {node_id(2), "b"}, {node_id(3), "c"}};
  host_survey survey_;
  proto::ClusterMap cluster_map_;
  cluster_reader reader_{10s};
  duration silence_{};
  instant now_;
};

TEST_F(cluster_reader_test, a_host_is_dead_after_the_delay_unless_another_one_reaches_it) {
  const auto life = [this] { return read_after(1s).cluster.hosts.at(node_id(3)).life; };
  survey_.replies.erase(node_id(3));
  silence_ = 9s;
  EXPECT_EQ(life(), liveness::down);
  silence_ = 10s;
  EXPECT_EQ(life(), liveness::dead);
  survey_.replies.at(node_id(2)).add_reached(3);
  EXPECT_EQ(life(), liveness::down);
}

TEST_F(cluster_reader_test, a_replica_is_lost_after_the_delay_even_if_it_runs_for_moments) {
  auto& r = *survey_.replies.at(node_id(2)).mutable_replicas(0);
  const auto is_lost_after = [&](duration time, const char* failure) {
    r.set_failure(failure);
    return read_after(time).cluster.groups.at(0).lost.contains(node_id(2));
  };
  EXPECT_FALSE(is_lost_after(0s, "it threw"));
  EXPECT_FALSE(is_lost_after(8s, ""));
  EXPECT_FALSE(is_lost_after(1s, "it threw"));
  EXPECT_TRUE(is_lost_after(1s, "it threw"));
  EXPECT_FALSE(is_lost_after(1s, "") || is_lost_after(1s, "") || is_lost_after(1s, "it threw"));
}

TEST_F(cluster_reader_test, a_replica_of_an_unrelated_group_is_no_leftover) {
  add_replica(4);
  add_replica(5).set_cluster(8);
  EXPECT_EQ(read_after(0s).cluster.groups.at(0).leftovers, host_ids{node_id(4)});
}

TEST(cluster_map_test, gives_each_id_once_and_remembers_a_drain_of_a_host_that_is_gone) {
  proto::ClusterMap cluster_map;
  proto::ClusterMapCommand join, first, drain, gone;
  join.mutable_join()->set_address("b");
  join.mutable_join()->set_join_token(9);
  first.mutable_update()->set_id(1);
  first.mutable_update()->set_last_id(3);
  drain.set_drain(4);
  gone.mutable_update()->add_gone(4);
  for (const auto* command : {&join, &drain, &first, &join, &join, &drain, &drain})
    apply(*command, cluster_map);
  EXPECT_EQ(cluster_map.version(), 3U);
  ASSERT_EQ(cluster_map.hosts_size(), 1);
  EXPECT_EQ(cluster_map.hosts(0).id(), 4U);
  apply(gone, cluster_map);
  apply(join, cluster_map);
  EXPECT_EQ(cluster_map.hosts(0).id(), 5U);
  EXPECT_TRUE(is_drained(cluster_map, node_id(4)));
}

}  // namespace
}  // namespace troupe::planning
