// The pages as a program with an HTTP server of its own gets them.
#include <unistd.h>

#include <gmock/gmock.h>

#include "actors/protocol/handle/raft_fixture.h"
#include "actors/status_pages.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using node_pages_test = raft_test;

TEST_F(node_pages_test, a_program_adds_its_metrics_and_its_own_reason_to_be_unready) {
  start_cluster(1, members_of({1}));
  const auto add_metrics = [](exposition& to) {
    to.gauge("shop_stock", "Two\nlines.");
    to.add_real(-0.5, {{"item", "a \"b\"\\\n"}});
  };
  const auto pages = status_pages::of(nodes_[0], {.add_metrics = add_metrics,
                                                  .why_unready = [] { return "cold"; }})
                         .value();
  const auto text = pages.respond("/metrics?x=1").body;
  EXPECT_THAT(text, testing::HasSubstr("# HELP shop_stock Two\\nlines.\n"));
  EXPECT_THAT(text, testing::HasSubstr(R"(shop_stock{item="a \"b\"\\\n"} -0.5)"));
  EXPECT_THAT(text, testing::HasSubstr("troupe_info{node=\"1\""));
  EXPECT_EQ(pages.respond("/readyz").body, "cold\n");
  EXPECT_EQ(pages.respond("/healthz").status, 200);
  EXPECT_EQ(pages.respond("/other").status, 404);
}

TEST_F(node_pages_test, no_page_has_a_text_of_the_program) {
  const std::function<void(metrics&)> mishaps[] = {
      [](metrics& m) { m.machine.problem = "ann's card"; },
      [](metrics& m) { m.machine.halted = "ann's card"; },
      [](metrics& m) { m.state_lost = "ann's card"; },
      [](metrics& m) { m.hang = "the state machine hangs in entry 7 (pay, key 'ann's card')"; },
      [](metrics& m) {
        m.life = node_life::failed;
        m.failure_text = "ann's card";
      }};
  start_cluster(1, members_of({1}));
  for (const auto& mishap : mishaps) {
    const auto pages = status_pages::of(nodes_[0]).value();
    TROUPE_EVENT(warn) << "a handler threw: ann's card";
    std::const_pointer_cast<observed>(nodes_[0].board())->post(mishap);
    EXPECT_THAT(pages.respond("/status").body, testing::HasSubstr("see ctl"));
    for (const auto* path : {"/", "/cluster", "/status", "/healthz", "/readyz", "/metrics"})
      EXPECT_THAT(pages.respond(path).body, testing::Not(testing::HasSubstr("ann's"))) << path;
  }
}

TEST_F(node_pages_test, the_pages_do_not_keep_their_node_running) {
  auto node = std::optional(start_node(system_, options_of(node_id(1), network_)).value());
  const auto pages = status_pages::of(*node).value();
  auto ended = node->wait([](const metrics&) { return false; }, patience);
  node.reset();
  EXPECT_EQ(got(std::move(ended)), waited::shutting_down);
  EXPECT_EQ(pages.respond("/healthz").status, 503);
  EXPECT_EQ(pages.respond("/cluster").status, 200);
}

TEST_F(node_pages_test, the_port_is_free_when_the_node_is_shut_down) {
  start(2);
  const endpoint first{"127.0.0.1", static_cast<uint16_t>(10000 + ::getpid() % 20000)};
  const auto at = status_pages::of(nodes_[0])->serve({.at = first, .ports = 1000}).value();
  EXPECT_FALSE(status_pages::of(nodes_[1])->serve({at}).ok());
  nodes_[0].shutdown();
  EXPECT_EQ(status_pages::of(nodes_[1])->serve({at}).value_or(endpoint()), at);
}

}  // namespace
}  // namespace troupe
