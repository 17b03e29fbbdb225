#include "tools/ctl/report/cluster_text.h"

#include <gtest/gtest.h>

#include "tools/ctl/report/cluster_history.h"

namespace troupe::tools {
namespace {

status node(uint64_t id, const char* role, uint64_t last) {
  status s;
  s.id = node_id(id);
  s.role = role;
  s.vote = {{term(3), node_id(1)}, true};
  s.last = s.committed = s.applied = log_index(last);
  s.disk = {.log = MiB(512), .snapshots = MiB(512), .free = MiB(3072)};
  s.disk.sync = std::chrono::microseconds(1500);
  s.disk.longest_sync = std::chrono::milliseconds(20);
  return s;
}

// Node 1 leads, node 2 is half behind, and node 3 does not answer.
cluster_look one_is_silent() {
  cluster_look c;
  c.members = core::membership::of_majority(
      {{node_id(1), "a:1"}, {node_id(2), "b:2"}, {node_id(3), "c:3"}});
  c.nodes[node_id(1)] = node(1, "leader", 100);
  c.nodes[node_id(2)] = node(2, "follower", 50);
  c.nodes[node_id(3)] = std::nullopt;
  return c;
}

TEST(ClusterText, ShowsAllMembersAtOneScale) {
  auto c = one_is_silent();
  c.nodes[node_id(1)]->replication = {
      {.id = node_id(2), .state = "streaming", .in_flight = KiB(1)}};
  c.nodes[node_id(1)]->usage = usage{.keys = 7, .clients = 2, .memory = MiB(30)};
  EXPECT_EQ(cluster_text(c, {{0, 50, 100}, {0, 2'000'000, 1'000'000}, {"an event"}, {8, 0, 4}}),
            "node 1 leads, 2 of 3 nodes answer\n"
            "writes/s: 100 ▁▄█\n"
            "p99 write latency: 1.0 ms ▁█▄\n"
            "reads/s: 4 █▁▄\n"
            "node  role      voted for    log                   last  applied  lag  snapshot  "
            "disk     free     sync, longest\n"
            "1     leader    1 in term 3  ####################  100   100      0    none      "
            "1.0 GiB  3.0 GiB  1.5 ms, 20.0 ms\n"
            "2     follower  1 in term 3  ##########..........  50    50       50   none      "
            "1.0 GiB  3.0 GiB  1.5 ms, 20.0 ms\n"
            "3     does not answer at c:3\n"
            "node 1: 7 keys, 2 clients, 30 MiB of memory\n"
            "follower 2: streaming, 1024 bytes in flight\n"
            "quorum majority(1,2,3) answers\n"
            "an event\n");
}

TEST(ClusterText, SaysWhatIsWrong) {
  auto c = one_is_silent();
  c.nodes[node_id(1)] = std::nullopt;
  c.nodes[node_id(2)]->receiving = {MiB(1).value, MiB(4).value};
  c.nodes[node_id(2)]->disk.full = true;
  c.nodes[node_id(2)]->disk.quarantined = MiB(1);
  c.nodes[node_id(2)]->state_lost = "its snapshot is corrupt";
  const auto text = cluster_text(c, {});
  for (const auto* line :
       {"no leader, 1 of 3 nodes answer\n", "quorum majority(1,2,3) IS LOST\n",
        "node 2 is receiving a snapshot, 25 % of 4 MiB\n", "node 2 is repairing corrupt data\n",
        "node 2 refuses writes: the disk is full\n",
        "node 2 has no state: its snapshot is corrupt\n"})
    EXPECT_NE(text.find(line), std::string::npos) << line << text;
}

TEST(ClusterText, NamesEachQuorumOfAChange) {
  auto c = one_is_silent();
  c.members = core::membership({core::quorum::majority({node_id(1), node_id(2)}),
                                core::quorum::majority({node_id(1), node_id(3)})},
                               c.members.nodes());
  const auto text = cluster_text(c, {});
  EXPECT_NE(text.find("quorum majority(1,2) answers\nquorum majority(1,3) IS LOST\n"),
            std::string::npos)
      << text;
}

TEST(ClusterText, JsonHasTheStatusOfEachNodeThatAnswers) {
  const auto text = cluster_json(one_is_silent());
  EXPECT_NE(text.find(R"("leader_id":1)"), std::string::npos) << text;
  EXPECT_NE(text.find(R"("3":null)"), std::string::npos) << text;
  EXPECT_NE(text.find(R"("last_log_index":50)"), std::string::npos) << text;
}

TEST(ClusterHistory, CountsTheWritesOfTheLeaderAndTheReadsOfAllNodes) {
  cluster_history history;
  auto c = one_is_silent();
  c.nodes[node_id(1)]->usage = usage{1000, 50};
  c.nodes[node_id(2)]->usage = usage{0, 5};
  history.add(c, "12:00:00");
  c.nodes[node_id(1)]->committed += 2;
  c.nodes[node_id(1)]->usage = usage{1100, 150};
  c.nodes[node_id(2)]->usage = usage{1100, 25};
  history.add(c, "12:00:01");
  EXPECT_EQ(history.past().writes, std::vector<uint64_t>{100});
  EXPECT_EQ(history.past().reads, std::vector<uint64_t>{120});
}

TEST(ClusterHistory, TellsWhatHappenedBetweenTwoLooks) {
  cluster_history history;
  auto c = one_is_silent();
  c.nodes[node_id(2)]->write_times = {0, 0, 500};
  history.add(c, "12:00:00");
  c.nodes[node_id(1)] = std::nullopt;
  c.nodes[node_id(2)] = node(2, "leader", 130);
  c.nodes[node_id(2)]->write_times = {90, 9, 501};
  c.nodes.erase(node_id(3));
  history.add(c, "12:00:01");
  EXPECT_EQ(history.past().writes, std::vector<uint64_t>{30});
  EXPECT_EQ(history.past().latencies, std::vector<uint64_t>{20'000});
  EXPECT_EQ(
      history.past().events,
      (std::vector<std::string>{"12:00:01 node 3 was removed", "12:00:01 node 1 stopped answering",
                                "12:00:01 node 2 became leader in term 3"}));
}

}  // namespace
}  // namespace troupe::tools
