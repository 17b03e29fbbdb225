#include "actors/hosts/placement/cluster_reader.h"

#include <gtest/gtest.h>

#include "actors/hosts/all_groups.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/placement/cluster_map_machine.h"
#include "actors/hosts/placement/group_records.h"
#include "actors/hosts/placement/readiness.h"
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

  host_addresses known_{{node_id(1), "a"}, {node_id(2), "b"}, {node_id(3), "c"}};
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

TEST_F(cluster_reader_test, a_host_whose_address_is_taken_is_dead_at_once) {
  survey_.replies.erase(node_id(3));
  known_[node_id(4)] = "c";
  EXPECT_EQ(read_after(0s).cluster.hosts.at(node_id(3)).life, liveness::down);
  survey_.replies[node_id(4)];
  EXPECT_EQ(read_after(0s).cluster.hosts.at(node_id(3)).life, liveness::dead);
}

TEST_F(cluster_reader_test, a_new_host_waits_while_a_group_lacks_a_replica_anywhere) {
  known_[node_id(4)] = "d";
  survey_.replies[node_id(4)];
  const auto awaited = [this] {
    return why_hosts_are_unready(read_after(0s).cluster, {}, false)[node_id(4)];
  };
  EXPECT_EQ(awaited(), "");
  survey_.replies.erase(node_id(3));
  EXPECT_EQ(awaited(), "g lacks its replica on host 3");
}

TEST_F(cluster_reader_test, the_first_groups_name_what_they_really_wait_for) {
  proto::Announcement news;
  EXPECT_EQ(why_new_cluster_is_unready(news, 2), "this host hears no planner");
  news.set_planner(1);
  for (const uint64_t id : {1, 2}) {
    news.add_hosts()->set_id(id);
    news.mutable_hosts()->rbegin()->set_state("up");
  }
  EXPECT_EQ(why_new_cluster_is_unready(news, 2), "");
  EXPECT_EQ(why_new_cluster_is_unready(news, 3), "the planner has seen 2 of the 3 expected hosts");
  news.mutable_hosts(1)->set_awaits("does not reach host 1");
  EXPECT_EQ(why_new_cluster_is_unready(news, 2), "host 2 waits: does not reach host 1");
  news.mutable_hosts(0)->set_awaits("g has too few replicas");
  news.add_stuck()->set_why("host 2 does not reach host 1");
  EXPECT_EQ(why_new_cluster_is_unready(news, 2),
            "host 1 waits: g has too few replicas; stuck: host 2 does not reach host 1");
}

TEST_F(cluster_reader_test, a_host_may_stop_only_while_the_other_voters_serve) {
  const auto may_stop = [this](uint64_t id) {
    return why_needed(by_group(known_, survey_, {}), node_id(id)).empty();
  };
  EXPECT_TRUE(may_stop(1));
  auto& third = survey_.replies.at(node_id(3));
  third.mutable_replicas(0)->set_obstacle("it is catching up");
  EXPECT_TRUE(!may_stop(1) && may_stop(3) && may_stop(4));
  third.mutable_replicas(0)->clear_obstacle();
  third.set_is_stopping(true);
  EXPECT_FALSE(may_stop(2));
}

TEST_F(cluster_reader_test, a_group_is_down_everywhere_only_beside_another_that_serves) {
  const auto down = [this] { return groups_down_everywhere(by_group(known_, survey_, {})); };
  const auto obstruct = [this](uint64_t host) {
    survey_.replies.at(node_id(host)).mutable_replicas(0)->set_obstacle("no leader is known");
  };
  auto& first = survey_.replies.at(node_id(1));
  const auto name = first.replicas(0).group().name();
  auto& other = *first.add_replicas() = first.replicas(0);
  other.mutable_group()->set_name("other");
  obstruct(1);
  obstruct(2);
  EXPECT_TRUE(down().empty());
  obstruct(3);
  EXPECT_EQ(down(), std::set{name});
  first.add_reached(9);
  EXPECT_TRUE(down().empty()) << "host 9 runs, and may serve it";
  first.clear_reached();
  other.mutable_group()->set_name(system_group);
  EXPECT_TRUE(down().empty());
}

TEST(cluster_map_test, a_record_of_the_planner_overwrites_no_wish_that_it_has_not_seen) {
  proto::ClusterMap cluster_map;
  proto::ClusterMapCommand records, wish;
  for (const auto* name : {"b", "c", "a"}) records.mutable_records()->add_put()->set_name(name);
  records.mutable_records()->add_drop()->set_name("b");
  wish.mutable_wish()->set_name("b");
  wish.mutable_wish()->set_is_pinned(true);
  apply(wish, cluster_map);
  apply(records, cluster_map);
  ASSERT_EQ(cluster_map.groups_size(), 3);
  EXPECT_TRUE(cluster_map.groups(1).is_pinned());
}

TEST(cluster_map_test,
     a_group_without_replicas_is_lost_unless_it_was_removed_and_is_not_permanent) {
  proto::ClusterMap cluster_map;
  for (const auto* name : {"gone", "removed", "shard"}) {
    auto& entry = *cluster_map.add_groups();
    entry.set_name(name);
    entry.set_kind(name);
    entry.set_generation(1);
  }
  const auto review = review_groups(cluster_map, {}, {},
                                    {[](const auto& name, uint64_t) { return name != "gone"; },
                                     [](const auto& kind) { return kind == "shard"; }});
  EXPECT_EQ(review.lost, (std::vector<std::string>{"gone", "shard"}));
  EXPECT_EQ(review.changes.drop_size(), 1);
  EXPECT_TRUE(review.jobs.empty());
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
