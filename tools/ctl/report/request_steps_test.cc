#include "tools/ctl/report/request_steps.h"

#include <gtest/gtest.h>

#include "actors/operations/status/json_text.h"

namespace troupe::tools {
namespace {

constexpr auto proposed =
    "I20261220 20:54:03.640704  9135 leader.cc:86] leader.propose{request=7 commands=1} gathers 10 "
    "bytes behind 64";
constexpr auto sealed =
    "I20261220 20:54:03.640774  9135 leader.cc:121] leader.propose{request=7 commands=1} "
    "leader.seal{batch=4..T1.N3/4 request=6 bytes=74} to the log store and 2 followers";

TEST(RequestSteps, TheInnermostSpanNamesTheStepAndTheRequest) {
  const auto step = parse_step(sealed);
  ASSERT_TRUE(step);
  EXPECT_EQ(step->what, "leader.seal");
  EXPECT_EQ(step->request, 6u);
  EXPECT_EQ(step->at - parse_step(proposed)->at, std::chrono::microseconds(70));
}

TEST(RequestSteps, AnEventOutsideOfSpansIsNamedByItsFirstWords) {
  const auto step =
      parse_step("I20261220 20:54:03.640311  9153 requests.cc:23] n2 forwards request=7 to n3");
  ASSERT_TRUE(step);
  EXPECT_EQ(step->what, "n2 forwards");
  EXPECT_EQ(step->text, "n2 forwards request=7 to n3");
}

TEST(RequestSteps, OtherLinesAreNone) {
  for (const auto* line :
       {"", "ready", "request=7", "] request=7", "node 1: request=7 of a user, who writes ] here",
        "I20261220 20:54:03.640311  9153 a.cc:23] applies 2..2 request=0",
        "I20261220 20:54:03.640311  9153 a.cc:23] request=",
        "I20261220 20:54:03.640311  9153 a] b"})
    EXPECT_FALSE(parse_step(line)) << line;
}

TEST(RequestSteps, AStepLastsUntilTheNextOneOfItsRequestAtItsNode) {
  const std::chrono::microseconds at(100);
  const request_step first{at, 7, "a", "a{}"}, second{at + at, 7, "b", "b{}"};
  const request_step other{at + at / 2, 8, "c", "c{}"};
  const auto trace =
      nlohmann::json::parse(chrome_trace({{"log-1", {second, first, other}}, {"log-2", {second}}}));
  std::string found;
  for (const auto& e : trace["traceEvents"])
    if (e["ph"] == "X")
      found += e["name"].get<std::string>() + " " + e["pid"].dump() + " " + e["tid"].dump() + " " +
               e["ts"].dump() + "+" + e["dur"].dump() + "\n";
  EXPECT_EQ(found, "a 1 1 100+100\nc 1 2 150+0\nb 1 1 200+0\nb 2 3 200+0\n");
}

TEST(RequestSteps, TheJournalOfAServiceHasThemToo) {
  const auto step = parse_step(std::string("Dec 20 20:54:03 host troupe-node[9135]: ") + sealed);
  ASSERT_TRUE(step);
  EXPECT_EQ(step->at, parse_step(sealed)->at);
}

}  // namespace
}  // namespace troupe::tools
