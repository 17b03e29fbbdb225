// What ctl learns from a node of another version.
#include "tools/ctl/common/remote_node.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "actors/network/network_fixture.h"

namespace troupe::tools {
namespace {

// A node that has one request only.
using older_actor = caf::typed_actor<exchange<admin_request, admin_reply>::signature>;
older_actor::behavior_type older_node() {
  return {[](const admin_request&) { return admin_reply{raft_errc::none, {}, {}, "done"}; }};
}

TEST(remote_node, a_request_that_a_node_does_not_know_did_not_happen) {
  if (!compat::broker_speaks_basp_3) GTEST_SKIP() << "it needs the broker of CAF 0.17";
  process there, here;
  const auto node = there.system().spawn(older_node);
  const auto port = there.system().middleman().publish(node, 0, "127.0.0.1");
  ASSERT_TRUE(port);
  auto remote =
      remote_node::connect(here.system(), absl::StrCat("127.0.0.1:", *port), patience, {});
  ASSERT_TRUE(remote.ok()) << remote.status();
  EXPECT_EQ(remote->ask<admin_reply>(admin_request{}, patience)->why, "done");
  EXPECT_EQ(remote->ask<outcome>(propose{}, patience)->code, raft_errc::invalid);
  caf::anon_send_exit(node, caf::exit_reason::user_shutdown);
}

}  // namespace
}  // namespace troupe::tools
