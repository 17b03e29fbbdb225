// Which raft ports may open. None of these tests listens beyond loopback.
#include "actors/network/closed_port.h"

#include "absl/strings/match.h"
#include "actors/network/loopback.h"
#include "actors/network/network_fixture.h"

namespace troupe {
namespace {

TEST(closed_port_test, only_addresses_count_as_loopback) {
  for (const std::string ip : {"127.0.0.1", "127.9.8.7", "::1", "0:0::1", "::ffff:127.0.0.1"})
    EXPECT_TRUE(is_loopback(ip)) << ip;
  for (const std::string other : {"127.example.com", "127.0.0.1.example.com", "localhost", "",
                                  "0.0.0.0", "::", "128.0.0.1", "::ffff:10.0.0.127"})
    EXPECT_FALSE(is_loopback(other)) << other;
}

TEST(closed_port_test, beyond_loopback_a_port_needs_credentials_or_the_word_insecure) {
  process here;
  const auto check = [&](const std::string& host, const security& how,
                         const network_options& network = {}) {
    return check_raft_port(here.system(), {host, 7101}, how, network);
  };
  for (const auto* host : {"127.0.0.1", "localhost"}) EXPECT_TRUE(check(host, {}).ok());
  for (const auto* host : {"0.0.0.0", "::", ""}) {
    const auto refusal = check(host, {});
    EXPECT_TRUE(absl::IsInvalidArgument(refusal)) << host;
    EXPECT_TRUE(absl::StrContains(refusal.message(), "--troupe.secret-file=secret")) << refusal;
    EXPECT_TRUE(check(host, {.insecure = true}).ok());
    EXPECT_TRUE(check(host, {.tls = tls_settings::load({}).value()}).ok());
  }
  // Without a certificate, CAF's OpenSSL module authenticates nobody.
  for (const auto kind : {network_kind::middleman, network_kind::middleman_tls}) {
    EXPECT_TRUE(absl::StrContains(check("0.0.0.0", {}, {kind}).message(), "takes no secret"));
    EXPECT_TRUE(check("0.0.0.0", {.insecure = true}, {kind}).ok());
    EXPECT_TRUE(check("0.0.0.0", {}, {.kind = kind, .shares_port = true}).ok());
    EXPECT_FALSE(check(std::string(300, 'x'), {}, {kind}).ok()) << "a name that does not resolve";
  }
}

TEST(closed_port_test, a_node_that_is_published_by_hand_obeys_the_same_rule) {
  process here;
  for (const auto kind : {network_kind::troupe, network_kind::middleman}) {
    // No machine has this address (RFC 5737), so a port that passed would fail in another way.
    const auto port =
        accept_connections(here.system(), {"192.0.2.1", 0}, {.server = here.server()}, {kind});
    EXPECT_TRUE(absl::StrContains(port.status().message(), "insecure")) << port.status();
  }
}

}  // namespace
}  // namespace troupe
