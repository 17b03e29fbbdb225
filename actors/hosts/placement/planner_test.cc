// The planner against a model in which a move takes one pass.
#include "actors/hosts/placement/planner.h"

#include <algorithm>
#include <cmath>
#include <iostream>
#include <random>
#include <string>

#include <gtest/gtest.h>

namespace troupe::planning {
namespace {

class planner_test : public testing::Test {
 protected:
  host_state& host(uint64_t id) { return cluster_.hosts.at(node_id(id)); }
  node_id add_host(std::string zone = "") {
    const node_id id(cluster_.hosts.size() + 1);
    cluster_.hosts[id] = {
        .zone = std::move(zone), .address = std::to_string(id.value), .kinds = {"k"}};
    return id;
  }
  void add_hosts(size_t count, size_t zones = 1) {
    while (count-- > 0) add_host(std::to_string(cluster_.hosts.size() % zones));
  }
  void add_groups(size_t count, size_t voters = 3) {
    while (count-- > 0) {
      const auto number = cluster_.groups.size();
      cluster_.groups.push_back(
          {std::to_string(number), "k", 3, choose_founders(cluster_.hosts, voters, number)});
    }
  }
  group_state& group(const std::string& name) { return cluster_.groups.at(std::stoul(name)); }

  void carry_out(const replica_move& m) {
    auto& g = group(m.group);
    ASSERT_EQ(m.voters, g.voters);
    ASSERT_TRUE(m.to || !g.voters.contains(m.from)) << "a group must not shrink";
    if (m.to) {
      ASSERT_FALSE(g.voters.contains(m.to));
      ASSERT_TRUE(host(m.to.value).life == liveness::up && !host(m.to.value).is_drained);
      g.voters.insert(m.to);
    }
    for (auto* ids : {&g.voters, &g.failing, &g.lost, &g.leftovers}) ids->erase(m.from);
    g.learners.erase(m.from);
    g.learners.erase(m.to);
  }
  // Each target takes so many moves in a pass. Returns how many replicas were copied.
  size_t settle(size_t per_target = 1) {
    size_t copied = 0;
    for (int pass = 0; pass < 1000 && !HasFailure(); ++pass) {
      const auto next = plan_moves(cluster_);
      if (next.moves.empty()) return copied;
      std::map<node_id, size_t> taken;
      for (const auto& m : next.moves)
        if (taken[m.to]++ < per_target) {
          carry_out(m);
          copied += m.to ? 1 : 0;
        }
    }
    ADD_FAILURE() << "the moves do not end";
    return copied;
  }

  std::map<node_id, size_t> loads() const {
    std::map<node_id, size_t> all;
    for (const auto& [id, h] : cluster_.hosts) all[id];
    for (const auto& g : cluster_.groups)
      for (const auto id : g.voters) ++all[id];
    return all;
  }
  bool is_usable(node_id id) {
    return host(id.value).life == liveness::up && !host(id.value).is_drained;
  }
  // Among the hosts that should have replicas.
  size_t load_range() {
    std::set<size_t> seen;
    for (const auto& [id, load] : loads())
      if (is_usable(id)) seen.insert(load);
    return *seen.rbegin() - *seen.begin();
  }
  size_t fewest_zones() {
    size_t fewest = SIZE_MAX;
    for (const auto& g : cluster_.groups) {
      std::set<std::string> zones;
      for (const auto id : g.voters) zones.insert(host(id.value).zone);
      fewest = std::min(fewest, zones.size());
    }
    return fewest;
  }
  std::vector<std::string> obstacles() const {
    std::vector<std::string> all;
    for (const auto& [why, groups] : plan_moves(cluster_).stuck) all.push_back(why);
    return all;
  }

  cluster_state cluster_;
};

TEST_F(planner_test, groups_grow_to_their_size_and_new_hosts_get_their_share) {
  add_hosts(1);
  add_groups(20);
  EXPECT_EQ(obstacles(), std::vector<std::string>{"no host can take a further replica"});
  add_hosts(2);
  EXPECT_EQ(settle(), 40U);
  add_hosts(2);
  EXPECT_EQ(settle(), 24U);
  EXPECT_EQ(load_range(), 0U);
}

TEST_F(planner_test, a_host_that_is_down_is_replaced_only_when_it_is_dead_and_holds_up_balancing) {
  add_hosts(4);
  add_groups(12);
  settle();
  host(1).life = liveness::down;
  add_hosts(1);
  EXPECT_EQ(settle(), 0U);
  EXPECT_EQ(obstacles(),
            std::vector<std::string>{"waiting up to replace-after for the replica of host 1"});
  host(1).life = liveness::dead;
  EXPECT_EQ(settle(), 9U);
  EXPECT_EQ(loads().at(node_id(1)), 0U);
}

TEST_F(planner_test, an_empty_host_that_is_down_does_not_hold_up_balancing) {
  add_hosts(3);
  add_groups(12);
  add_hosts(2);
  host(4).life = liveness::down;
  EXPECT_EQ(settle(), 9U);
}

TEST_F(planner_test, the_first_host_with_a_zone_gets_only_its_share) {
  for (int i = 0; i < 4; ++i) add_host();
  add_groups(20);
  settle();
  add_host("a");
  EXPECT_EQ(settle(), 12U);
}

TEST_F(planner_test, a_running_move_for_other_voters_is_cancelled) {
  add_hosts(3);
  add_groups(1);
  add_hosts(1);
  cluster_.running["0"] = {"0", node_id(1), node_id(4), move_reason::balance, {node_id(1)}};
  EXPECT_TRUE(plan_moves(cluster_).to_cancel.contains("0"));
}

TEST_F(planner_test, no_group_shrinks_when_hosts_die_without_a_spare) {
  add_hosts(5);
  add_groups(10, 5);
  for (const uint64_t id : {5, 4}) {
    host(id).life = liveness::dead;
    EXPECT_TRUE(plan_moves(cluster_).moves.empty());
  }
  EXPECT_EQ(obstacles(), std::vector<std::string>{"no host can take the lost replica of host 4"});
}

TEST_F(planner_test, a_move_whose_target_dies_is_undone_and_planned_anew) {
  add_hosts(3);
  add_groups(1);
  add_hosts(2);
  host(1).is_drained = true;
  const auto first = plan_moves(cluster_).moves.at(0);
  cluster_.running["0"] = first;
  group("0").learners = {first.to};
  EXPECT_TRUE(plan_moves(cluster_).moves.empty() && plan_moves(cluster_).to_cancel.empty());
  host(first.to.value).life = liveness::down;
  EXPECT_TRUE(plan_moves(cluster_).to_cancel.contains("0"));
  cluster_.running.clear();
  EXPECT_EQ(settle(), 1U);
  EXPECT_TRUE(group("0").learners.empty());
  EXPECT_EQ(group("0").voters, (host_ids{node_id(2), node_id(3), node_id(5)}));
}

TEST_F(planner_test, an_interrupted_move_goes_on_with_its_learner) {
  add_hosts(3);
  add_groups(4);
  add_hosts(2);
  group("2").learners = {node_id(5)};
  const auto moves = plan_moves(cluster_).moves;
  EXPECT_EQ(std::ranges::find(moves, "2", &replica_move::group)->to, node_id(5));
}

TEST_F(planner_test, a_leftover_holds_up_no_repair_and_a_rival_group_is_left_to_an_operator) {
  add_hosts(3);
  add_groups(2);
  add_hosts(2);
  host(1).life = liveness::dead;
  group("0").leftovers = {node_id(4)};
  group("1").has_rival = true;
  const auto moves = plan_moves(cluster_).moves;
  ASSERT_EQ(moves.size(), 1U);
  EXPECT_EQ(moves[0].to, node_id(5));
  EXPECT_EQ(obstacles(),
            std::vector<std::string>{"a host has a replica of another group of this name"});
}

TEST_F(planner_test, groups_spread_again_when_a_lost_zone_returns) {
  for (const auto* zone : {"a", "a", "b", "b", "c"}) add_host(zone);
  add_groups(20);
  settle();
  host(5).life = liveness::dead;
  EXPECT_EQ(settle(), 20U);
  EXPECT_EQ(fewest_zones(), 2U);
  host(5).life = liveness::up;
  EXPECT_LE(settle(), 22U);
  EXPECT_EQ(fewest_zones(), 3U);
  EXPECT_EQ(loads().at(node_id(1)), 10U);
}

TEST_F(planner_test, a_target_has_the_kind_and_space_and_does_not_rest) {
  add_hosts(3);
  add_groups(5);
  add_hosts(3);
  host(4).kinds.clear();
  host(5).is_full = true;
  host(6).is_resting = true;
  host(1).is_drained = true;
  EXPECT_EQ(settle(), 0U);
  EXPECT_EQ(obstacles(), std::vector<std::string>{"no host can take the replica of host 1"});
}

TEST_F(planner_test, a_new_host_at_an_old_address_takes_only_the_place_of_the_old_one) {
  add_hosts(3);
  add_groups(1);
  host(3).life = liveness::down;
  host(1).is_drained = true;
  host(add_host().value).address = host(3).address;
  EXPECT_EQ(settle(), 0U);
  host(3).life = liveness::dead;
  EXPECT_EQ(settle(), 1U);
  EXPECT_EQ(group("0").voters, (host_ids{node_id(1), node_id(2), node_id(4)}));
}

TEST_F(planner_test, repairs_come_before_balancing_and_the_first_group_before_the_others) {
  add_hosts(3);
  add_groups(9);
  add_hosts(2);
  cluster_.running["0"] = {"0", node_id(1), node_id(4), move_reason::balance, group("0").voters};
  cluster_.first_group = "7";
  for (const auto* name : {"3", "7"}) group(name).lost = group(name).failing = {node_id(2)};
  const auto next = plan_moves(cluster_);
  ASSERT_EQ(next.moves.size(), 2U);
  EXPECT_EQ(next.moves[0].group, "7");
  EXPECT_TRUE(next.to_cancel.contains("0"));
}

TEST_F(planner_test, no_replica_moves_over_a_bad_link) {
  add_hosts(3);
  add_groups(4);
  add_hosts(3);
  host(1).life = liveness::dead;
  host(2).unreached = {node_id(4)};
  host(5).unreached = {node_id(3)};
  const auto moves = plan_moves(cluster_).moves;
  EXPECT_EQ(std::ranges::count(moves, node_id(6), &replica_move::to), 4);
}

TEST_F(planner_test, only_a_voter_without_data_is_renewed_and_only_without_a_spare_host) {
  add_hosts(3);
  add_groups(1);
  group("0").lost = group("0").failing = {node_id(3)};
  EXPECT_TRUE(plan_moves(cluster_).moves.empty());
  group("0").vanished = {node_id(3)};
  EXPECT_EQ(plan_moves(cluster_).moves.at(0).why, move_reason::renew);
  add_hosts(1);
  EXPECT_EQ(plan_moves(cluster_).moves.at(0).to, node_id(4));
}

TEST_F(planner_test, a_pin_holds_against_balancing_and_ends_for_a_repair) {
  add_hosts(3);
  add_groups(6);
  add_hosts(3);
  const host_ids wished{node_id(1), node_id(2), node_id(4)};
  for (auto& g : cluster_.groups) {
    g.wished = wished;
    g.is_pinned = true;
  }
  EXPECT_EQ(settle(), 6U);
  EXPECT_EQ(group("0").voters, wished);
  group("1").is_pinned = false;
  EXPECT_EQ(plan_moves(cluster_).ended_wishes, std::set<std::string>{"1"});
  host(2).life = liveness::dead;
  EXPECT_EQ(plan_moves(cluster_).ended_wishes.size(), 6U);
}

TEST_F(planner_test, founders_are_up_not_drained_and_in_different_zones) {
  add_hosts(9, 3);
  host(1).is_drained = true;
  host(2).life = liveness::down;
  add_groups(100);
  EXPECT_EQ(fewest_zones(), 3U);
  for (const auto& [id, load] : loads()) EXPECT_EQ(load == 0, id.value <= 2) << id.value;
}

TEST_F(planner_test, after_random_faults_and_interrupted_moves_all_is_repaired_and_the_moves_end) {
  for (uint64_t seed = 1; seed <= 300 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937_64 rng(seed);
    cluster_ = {};
    const auto zones = 1 + rng() % 4;
    add_hosts(3 + rng() % 6, zones);
    add_groups(1 + rng() % 30, 1 + rng() % 3);
    for (int step = 0; step < 20; ++step) {
      auto& h = host(1 + rng() % cluster_.hosts.size());
      auto& g = cluster_.groups[rng() % cluster_.groups.size()];
      h.life = rng() % 2 == 0 ? liveness::up : static_cast<liveness>(rng() % 3);
      h.is_drained = rng() % 4 == 0;
      if (rng() % 4 == 0) g.lost = g.failing = {*g.voters.begin()};
      for (const auto& m : plan_moves(cluster_).moves)
        if (rng() % 3 == 0)
          carry_out(m);
        else if (m.to && rng() % 3 == 0)
          group(m.group).learners.insert(m.to);
    }
    for (auto& [id, h] : cluster_.hosts) h.life = h.life == liveness::down ? liveness::up : h.life;
    add_hosts(std::max<size_t>(zones, 3), zones);
    settle();
    for (const auto& g : cluster_.groups) {
      EXPECT_TRUE(g.voters.size() == 3 && g.learners.empty() && g.lost.empty());
      EXPECT_TRUE(std::ranges::all_of(g.voters, [&](node_id id) { return is_usable(id); }));
    }
    EXPECT_EQ(fewest_zones(), std::min<size_t>(zones, 3));
    EXPECT_TRUE(zones > 1 || load_range() <= 1);
  }
}

// Each usable host must end with its share, so each replica that it lacks must be copied.
TEST_F(planner_test, with_200_hosts_and_10000_groups_few_replicas_move_that_need_not) {
  for (const size_t zones : {1, 10}) {
    cluster_ = {};
    add_hosts(180, zones);
    add_groups(10'000);
    settle(SIZE_MAX);
    add_hosts(30, zones);
    for (uint64_t id = 1; id <= 6; ++id) {
      host(id).life = liveness::dead;
      host(6 + id).is_drained = true;
    }
    const double share = std::floor(30'000.0 / 198);
    double needed = 0;
    for (const auto& [id, load] : loads())
      if (is_usable(id)) needed += std::max(share - static_cast<double>(load), 0.0);
    const auto ratio = static_cast<double>(settle(10)) / needed;
    std::cout << zones << " zones: " << ratio << " times the " << needed << " moves needed\n";
    EXPECT_LE(ratio, 1.2);
    EXPECT_LE(load_range(), 1U);
    EXPECT_EQ(fewest_zones(), std::min<size_t>(zones, 3));
  }
}

}  // namespace
}  // namespace troupe::planning
