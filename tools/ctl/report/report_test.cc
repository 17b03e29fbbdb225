#include "tools/ctl/report/report.h"

#include <gtest/gtest.h>

#include "actors/operations/status/json_text.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::tools {
namespace {

TEST(Report, ResultsOfEveryKind) {
  EXPECT_EQ(result_text(parse_result("+OK\r\n")), "OK");
  EXPECT_EQ(result_text(parse_result(":-7\r\n")), "-7");
  EXPECT_EQ(result_text(parse_result("$-1\r\n")), "(nil)");
  EXPECT_EQ(result_text(parse_result("$0\r\n\r\n")), "");
  EXPECT_EQ(result_text(parse_result("$4\r\na\r\nb\r\n")), "a\r\nb");
  EXPECT_EQ(parse_result("-WRONGTYPE no number\r\n").what, result::kind::error);
}

TEST(Report, AnswersThatCannotBeReadAreErrors) {
  for (const auto* bytes : {"", "+", "$5\r\nabc\r\n", "$\r\n", ":\r\n", ":x\r\n", "*1\r\n", "junk"})
    EXPECT_NE(parse_result(bytes).what, result::kind::number) << bytes;
  EXPECT_EQ(parse_result("").what, result::kind::error);
  EXPECT_EQ(parse_result("$5\r\nabc\r\n").what, result::kind::error);
  EXPECT_EQ(parse_result("junk").what, result::kind::error);
}

TEST(Report, ResultsAsJson) {
  EXPECT_EQ(result_json(parse_result("+OK\r\n")), R"({"result":"OK"})");
  EXPECT_EQ(result_json(parse_result(":3\r\n")), R"({"result":3})");
  EXPECT_EQ(result_json(parse_result("$-1\r\n")), R"({"result":null})");
  EXPECT_EQ(result_json(parse_result("$1\r\n\xff\r\n")), R"({"result":{"base64":"/w=="}})");
}

TEST(Report, JsonKeepsBytesAtAnyDepthAndSentencesStayStrings) {
  EXPECT_EQ(json_text({{"keys", {"a", "\xf1", {{"key", "\xf2"}}}}}),
            R"({"keys":["a",{"base64":"8Q=="},{"key":{"base64":"8g=="}}]})");
  EXPECT_EQ(json_text(readable_text("a\xff")), "\"a\xEF\xBF\xBD\"");
}

TEST(Report, BusiestCommandsAndKeysWhateverClientsCalledThem) {
  std::string told;
  const auto add = [&](std::initializer_list<std::string_view> words) {
    kv::append_arguments({words.begin(), words.end()}, told);
    return parse_busiest(told);
  };
  const auto commands = add({"8", "get", "7", "set", "1"});
  told.clear();
  const auto keys = add({"8", "a\x1b[2J\n", "3"});
  EXPECT_EQ(busiest_text(*commands, *keys),
            "commands: 8\n 87.5 %  get\n 12.5 %  set\nkeys:\n 37.5 %  a\\x1b[2J\\n\n");
  EXPECT_EQ(busiest_json(*commands, *keys),
            R"({"commands":[{"count":7,"name":"get"},{"count":1,"name":"set"}],"counted":8,)"
            R"("keys":[{"count":3,"name":"a\u001b[2J\n"}]})");
  EXPECT_FALSE(add({"a name without a number"}));
  EXPECT_FALSE(parse_busiest("ERR malformed command: unknown operation"));
  EXPECT_FALSE(parse_busiest(""));
}

status sample() {
  status s;
  s.id = node_id(1);
  s.role = "leader";
  s.vote = {{term(3), node_id(1)}, true};
  s.leader = node_id(1);
  s.last = s.committed = log_index(9);
  s.applied = log_index(8);
  s.members = core::membership::of_majority({{node_id(1), "a:1"}, {node_id(2), "b:2"}});
  s.membership_at = {{term(2), node_id(3)}, log_index(5)};
  s.membership_committed = true;
  s.replication = {{node_id(2), log_index(7), "streaming", 12, {}}};
  s.version = "0.1";
  return s;
}

TEST(Report, StatusForPeople) {
  EXPECT_EQ(status_text(sample()),
            "node 1: leader, version 0.1\n"
            "vote: term 3 of node 1, elected\n"
            "log: last 9, committed 9, applied 8\n"
            "members: majority(1,2)\n"
            "  1 a:1 voter\n"
            "  2 b:2 voter, streaming, match index 7, answered 12 ms ago\n");
}

TEST(Report, WhatTheDiskHasAndWhatTheNodeDoesAboutIt) {
  auto s = sample();
  s.disk = {.log = MiB(128),
            .snapshots = MiB(3),
            .free = MiB(4000),
            .sync = std::chrono::microseconds(310),
            .longest_sync = std::chrono::milliseconds(5)};
  const std::string room = "disk: log 128 MiB, snapshots 3 MiB; free 4000 MiB; ";
  EXPECT_NE(
      status_text(s).find(room + "a sync takes 0.31 ms, at most 5.00 ms; writes are accepted\n"),
      std::string::npos)
      << status_text(s);
  s.disk.syncing = std::chrono::seconds(9);
  EXPECT_NE(status_text(s).find("at most 5.00 ms; the current one has taken 9000.00 ms; writes"),
            std::string::npos)
      << status_text(s);
  s.disk = {.log = MiB(128), .snapshots = MiB(3), .free = MiB(4000), .full = true};
  EXPECT_NE(status_text(s).find(room + "IT IS FULL: writes are refused until there is space\n"),
            std::string::npos)
      << status_text(s);
}

TEST(Report, WhatIsLostAndWhoWasNotHeardOf) {
  auto s = sample();
  s.snapshot = log_index(4);
  s.state_lost = "4.snapshot: it is missing";
  s.replication = {{node_id(2), log_index(0), "unreachable", 120, {}}};
  EXPECT_EQ(status_text(s),
            "node 1: leader, version 0.1\n"
            "vote: term 3 of node 1, elected\n"
            "log: last 9, committed 9, applied 8\n"
            "snapshot: up to 4\n"
            "THE STATE IS LOST on this node, which fetches it from other nodes: "
            "4.snapshot: it is missing\n"
            "members: majority(1,2)\n"
            "  1 a:1 voter\n"
            "  2 b:2 voter, unreachable, match index unknown\n");
}

TEST(Report, MembersForPeople) {
  auto s = sample();
  auto nodes = s.members.nodes();
  nodes[node_id(1)].incarnation = nodes[node_id(2)].incarnation = 7;
  nodes[node_id(1)].priority = 4;
  nodes[node_id(3)].address = "c:3";
  s.members = {s.members.configs(), nodes};
  s.replication.push_back({node_id(3), log_index(9), "probing", 0, {}});
  EXPECT_EQ(members_text(s),
            "1 a:1 voter, leads, priority 4\n"
            "2 b:2 voter, streaming, lag 2\n"
            "3 c:3 learner, probing, lag 0, its data directory is not known yet\n"
            "majority(1,2) since T2.N3/5\n");
  s.members = {{core::quorum::majority({node_id(1)}), core::quorum::majority({node_id(2)})}, nodes};
  s.replication.clear();
  s.membership_committed = false;
  EXPECT_EQ(members_text(s),
            "1 a:1 voter, leads, priority 4\n"
            "2 b:2 voter\n"
            "3 c:3 learner, its data directory is not known yet\n"
            "joint, majority(1) and majority(2) since T2.N3/5, not committed\n");
}

TEST(Report, MembersThatTakeNothing) {
  auto s = sample();
  s.replication[0].state = "replaced";
  EXPECT_NE(members_text(s).find("2 b:2 voter, came back with another data directory: remove it, "
                                 "then add it again, its"),
            std::string::npos)
      << members_text(s);
  s.replication[0].state = "refuses";
  EXPECT_NE(members_text(s).find("2 b:2 voter, refuses what it is sent: its log says why, its"),
            std::string::npos)
      << members_text(s);
}

TEST(Report, WhoWasRemovedKnowsOfNoLeaderAndThatIsNotTheTrouble) {
  auto s = sample();
  s.role = "no member";
  s.leader = {};
  EXPECT_TRUE(status_text(s).starts_with("node 1: no member, version")) << status_text(s);
}

TEST(Report, StatusWithoutLeaderOrMembers) {
  status s;
  s.id = node_id(2);
  s.role = "learner";
  s.version = "0.1";
  EXPECT_EQ(status_text(s),
            "node 2: learner, no leader known, version 0.1\n"
            "vote: none yet\n"
            "log: last 0, committed 0, applied 0\n"
            "members: none yet\n");
}

TEST(Report, TheStatusHasTheFoundingIdOnceItIsKnown) {
  status s;
  EXPECT_EQ(status_text(s).find("founding"), std::string::npos);
  s.founding = core::founding_id(0xabc);
  EXPECT_NE(status_text(s).find("\nfounding id: 0000000000000abc\n"), std::string::npos);
}

}  // namespace
}  // namespace troupe::tools
