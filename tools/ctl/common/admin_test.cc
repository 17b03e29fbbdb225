// Which answers make ctl repeat a request.
#include "tools/ctl/common/admin.h"

#include <vector>

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "actors/network/network_fixture.h"

namespace troupe::tools {
namespace {

using scripted_actor = caf::typed_actor<exchange<admin_request, admin_reply>::signature,
                                        exchange<propose, outcome>::signature>;
scripted_actor::behavior_type scripted_node(const std::vector<raft_errc>& answers) {
  return {[](const admin_request& /*m*/) { return admin_reply{}; },
          [answers, next = size_t{0}](const propose& m) mutable {
            return outcome{m.id, answers.at(next++)};
          }};
}

TEST(ask_for_outcome, repeats_a_request_only_while_nothing_has_happened) {
  if (!compat::broker_speaks_basp_3) GTEST_SKIP() << "it needs the broker of CAF 0.17";
  process there, here;
  const auto node = there.system().spawn(
      scripted_node, std::vector{raft_errc::not_leader, raft_errc::busy, raft_errc::quorum_lost,
                                 raft_errc::outcome_unknown, raft_errc::none});
  const auto port = there.system().middleman().publish(node, 0, "127.0.0.1");
  ASSERT_TRUE(port);
  auto remote =
      remote_node::connect(here.system(), absl::StrCat("127.0.0.1:", *port), patience, {});
  ASSERT_TRUE(remote.ok()) << remote.status();
  session s{*std::move(remote), {patience}};
  EXPECT_EQ(ask_for_outcome(s, propose{}).value().code, raft_errc::outcome_unknown);
  caf::anon_send_exit(node, caf::exit_reason::user_shutdown);
}

}  // namespace
}  // namespace troupe::tools
