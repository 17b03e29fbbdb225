// Written scenes with Redis clients that wait for elements.
#include <deque>
#include <set>

#include <gtest/gtest.h>

#include "testing/redis/redis_client.h"
#include "testing/scenes/stage.h"
#include "tools/node/kv/machine.h"

namespace troupe::sim {
namespace {

using namespace std::chrono_literals;

class waiting_test : public testing::Test {
 protected:
  static cluster_options with_machines(gateways::invited& invited) {
    cluster_options o;
    o.guest = [&invited](node_id id) {
      const auto& links = invited[id] = {};
      return std::make_shared<kv::machine>(links.invited, links.gauge);
    };
    return o;
  }
  void TearDown() override { EXPECT_EQ(stage_.broken(), ""); }

  // A new client at this node asks. The answer is empty until it is there.
  std::string& ask(node_id at, const std::string& command) {
    auto& who = clients_.emplace_back(clients_.size() + 1, std::vector{at}, gateways_, later_,
                                      stage_.chance());
    std::string& heard = answers_.emplace_back();
    who.ask(command, 60s, [&heard](const answer& a) {
      const auto* const r = a.last();
      heard = r != nullptr && r->type == REDIS_REPLY_ARRAY ? text_of(r->element[1]) : "other";
    });
    stage_.run_for(100ms);
    return heard;
  }

  gateways::invited invited_;
  stage stage_{with_machines(invited_), 1, connections::load};
  gateways gateways_{stage_.time(), stage_.net(), stage_.nodes(), invited_, 0s};
  later later_{stage_.time().system()};
  std::deque<std::string> answers_;
  std::deque<redis_client> clients_;
};

TEST_F(waiting_test, clients_of_all_nodes_are_served_in_order_by_a_new_leader_too) {
  const auto leader = stage_.await_leader();
  stage_.run_for(1s);
  const node_id one(leader.value % 3 + 1), other(one.value % 3 + 1);
  const auto &first = ask(one, "BLPOP jobs 0"), &second = ask(other, "BLPOP jobs 0"),
             &third = ask(one, "BLPOP jobs 0"), &fourth = ask(other, "BLPOP jobs 0");
  stage_.nodes().kill(leader);
  stage_.await_leader();
  stage_.run_for(1s);
  ask(other, "RPUSH jobs a");
  EXPECT_EQ(first, "a");
  ask(one, "RPUSH jobs b");
  EXPECT_EQ(second, "b");
  ask(other, "RPUSH jobs c d");
  EXPECT_EQ(std::set({third, fourth}), (std::set<std::string>{"c", "d"}));
}

TEST_F(waiting_test, a_dead_node_delays_the_clients_of_others_briefly) {
  const auto leader = stage_.await_leader();
  stage_.run_for(1s);
  const node_id dead(leader.value % 3 + 1), other(dead.value % 3 + 1);
  for (int i = 0; i < 5; ++i) ask(dead, "BLPOP jobs 0");
  const auto& waits = ask(other, "BLPOP jobs 0");
  stage_.nodes().kill(dead);
  ask(leader, "RPUSH jobs a");
  const auto& newcomer = ask(leader, "BLPOP jobs 0");
  EXPECT_EQ(waits, "");
  stage_.run_for(1s);
  EXPECT_EQ(waits, "a");
  EXPECT_EQ(newcomer, "");
}

TEST_F(waiting_test, a_client_whose_time_ended_without_a_leader_holds_up_nobody) {
  const auto leader = stage_.await_leader();
  stage_.run_for(1s);
  const node_id one(leader.value % 3 + 1), other(one.value % 3 + 1);
  const auto& gone = ask(one, "BLPOP jobs 0.15");
  stage_.nodes().kill(leader);
  stage_.nodes().kill(other);
  stage_.run_for(20s);
  EXPECT_EQ(gone, "other");
  stage_.nodes().start(other);
  stage_.await_leader();
  stage_.run_for(1s);
  ask(other, "RPUSH jobs a");
  EXPECT_EQ(ask(other, "BLPOP jobs 0.05"), "a");
}

}  // namespace
}  // namespace troupe::sim
