#include "tools/node/gateway/sentinel.h"

#include <gtest/gtest.h>

#include "tools/node/gateway/sentinel_events.h"

namespace troupe::tools {
namespace {

using namespace std::chrono_literals;
using events = std::vector<sentinel_events::event>;

const endpoint first{"a", 1}, second{"b", 2};

status member(uint64_t id, uint64_t leader, std::string address) {
  status s;
  s.id = node_id(id);
  s.leader = node_id(leader);
  s.members = core::membership::of_majority(
      {{node_id(1), "a:7"}, {node_id(2), "b:7"}, {node_id(3), "c:7"}});
  s.client_address = std::move(address);
  return s;
}

std::optional<endpoint> master_of(const std::vector<status>& answers) {
  return sentinel_view(answers, port_kind::clients).master();
}

TEST(sentinel_view, names_only_a_leader_that_confirms_it) {
  EXPECT_EQ(master_of({member(1, 2, "a:1"), member(2, 2, "b:2 sentinel=9 replica")}), second);
  EXPECT_EQ(master_of({member(1, 2, "a:1")}), std::nullopt);
  EXPECT_EQ(master_of({member(1, 2, "a:1"), member(2, 3, "b:2")}), std::nullopt);
  EXPECT_EQ(master_of({member(1, 0, "a:1")}), std::nullopt);
}

TEST(sentinel_view, names_this_node_in_place_of_a_leader_that_tells_no_address) {
  EXPECT_EQ(master_of({member(1, 2, "a:1"), member(2, 2, "")}), first);
}

TEST(sentinel_view, names_a_leader_that_is_full_but_none_that_is_cut_off) {
  auto leader = member(1, 1, "a:1");
  leader.obstacle = "any";
  leader.replication.resize(1);
  leader.replication[0].id = node_id(2);
  EXPECT_EQ(master_of({leader}), first);
  leader.replication[0].last_ack_ms = 5000;
  EXPECT_EQ(master_of({leader}), std::nullopt);
}

TEST(sentinel_events, announce_a_switch_under_each_name_that_clients_use) {
  sentinel_events e({"m"});
  EXPECT_EQ(e.on_master(first, {}), events());
  e.on_query("n", {});
  EXPECT_EQ(e.on_master(second, instant(1s)), (events{{"+switch-master", "m a 1 b 2"},
                                                      {"+slave", "slave a:1 a 1 @ m b 2"},
                                                      {"+switch-master", "n a 1 b 2"},
                                                      {"+slave", "slave a:1 a 1 @ n b 2"}}));
}

TEST(sentinel_events, announce_a_switch_only_when_clients_that_searched_have_found_the_master) {
  sentinel_events e({"m"});
  e.on_master(first, {});
  e.on_query("m", instant(900ms));
  EXPECT_EQ(e.on_master(second, instant(1s)), events());
  e.on_query("m", instant(1400ms));
  EXPECT_EQ(e.on_master(second, instant(1499ms)), events());
  EXPECT_TRUE(e.delays_switch());
  EXPECT_EQ(e.on_master(second, instant(1500ms)).at(0).payload, "m a 1 b 2");
  EXPECT_FALSE(e.delays_switch());
}

TEST(sentinel_events, are_wanted_only_by_their_channels_and_by_patterns_that_match_one) {
  const auto is_wanted_by = [](std::string_view name) {
    const std::string_view words[] = {"subscribe", "news", name};
    std::string bytes;
    kv::append_arguments(words, bytes);
    return sentinel_events::are_wanted_by(kv::arguments(bytes));
  };
  EXPECT_TRUE(is_wanted_by("+switch-master"));
  EXPECT_TRUE(is_wanted_by("?sdown"));
  EXPECT_FALSE(is_wanted_by("jobs:*"));
}

TEST(sentinel_events, announce_a_loss_once_and_only_if_it_lasts) {
  sentinel_events e({"m"});
  e.on_master(first, {});
  EXPECT_EQ(e.on_master({}, instant(1s)), events());
  EXPECT_EQ(e.on_master(first, instant(1500ms)), events());
  EXPECT_EQ(e.on_master({}, instant(2s)), events());
  EXPECT_EQ(e.on_master({}, instant(3s)), (events{{"+sdown", "master m a 1"}}));
  EXPECT_EQ(e.on_master({}, instant(4s)), events());
  EXPECT_EQ(e.on_master(first, instant(5s)), (events{{"-sdown", "master m a 1"}}));
}

TEST(sentinel_events, announce_a_replica_that_stays_away_returns_or_is_new) {
  const auto answering = [](const char* host, uint16_t port) {
    return std::pair(sentinel_events::instance{.host = host, .port = port}, true);
  };
  const auto a = answering("a", 1), b = answering("b", 2), c = answering("c", 3);
  sentinel_events e({"m"});
  e.on_master(first, {});
  EXPECT_EQ(e.on_instances({a, b}, {}), events());
  EXPECT_EQ(e.on_instances({{b.first, false}}, instant(5s)), events());
  EXPECT_EQ(e.on_instances({}, instant(6s)), (events{{"+sdown", "slave b:2 b 2 @ m a 1"}}));
  EXPECT_EQ(e.on_instances({}, instant(7s)), events());
  EXPECT_EQ(e.on_instances({b, c}, instant(8s)),
            (events{{"+slave", "slave c:3 c 3 @ m a 1"}, {"-sdown", "slave b:2 b 2 @ m a 1"}}));
  e.on_master(second, instant(9s));
  EXPECT_EQ(e.on_instances({b, c}, instant(9s)), (events{{"+sdown", "slave a:1 a 1 @ m b 2"}}));
}

TEST(sentinel_events, announce_the_first_master_if_they_began_during_an_election) {
  sentinel_events e({"m"});
  e.on_master({}, {});
  EXPECT_EQ(e.on_master(second, {}).at(0).payload, "m b 2 b 2");
}

}  // namespace
}  // namespace troupe::tools
