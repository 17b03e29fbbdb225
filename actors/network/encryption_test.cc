// What a connection with TLS lets through, with real sockets.
#include "actors/network/encryption.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "actors/network/network_fixture.h"
#include "actors/network/peer_link.h"
#include "actors/network/peer_role.h"
#include "actors/network/tls/test_certificates.h"

namespace troupe {
namespace {

class encryption_test : public testing::Test {
 protected:
  static std::string in_dir(const std::string& name) { return testing::TempDir() + "/" + name; }

  static security with(const tls_files& files) {
    auto settings = tls_settings::load(files);
    EXPECT_TRUE(settings.ok()) << settings.status();
    return {settings.ok() ? *std::move(settings) : nullptr};
  }
  security issue(const std::string& name, const test_authority::wish& w = {}) {
    return with(authority_.issue(in_dir(name), w));
  }

  // Empty when a request is answered; else why there is no connection.
  std::string talk(uint16_t port, const security& how, node_id self = {}, node_id to = {}) {
    auto socket = dial({"127.0.0.1", port}, patience);
    if (!socket.ok()) return std::string(socket.status().message());
    const auto channel = open_channel(
        here_.system(), (*socket)->take(),
        std::make_shared<network_identity>(network_identity{self, here_.server(), how}), to,
        absl::StrCat("127.0.0.1:", port));
    caf::scoped_actor asker{here_.system()};
    greeting answer;
    asker->request(channel, patience, caf::connect_atom_v)
        .receive([&](greeting& g) { answer = std::move(g); },
                 [&](const caf::error&) { answer.why = "no answer"; });
    if (answer.server) {
      const auto reply =
          here_.ask<log_hash>(caf::actor_cast<peer_actor>(answer.server), hash_log{log_index(7)});
      if (!std::holds_alternative<log_hash>(reply)) answer.why = "the connection was lost";
    }
    caf::anon_send_exit(channel, caf::exit_reason::user_shutdown);
    return answer.why;
  }

  test_authority authority_{in_dir("authority.crt")};
  test_authority stranger_{in_dir("stranger.crt"), "another authority"};
  process here_, there_;
};

TEST_F(encryption_test, nodes_with_certificates_of_one_authority_talk) {
  const auto port = there_.publish(0, {.security = issue("server")});
  EXPECT_EQ(talk(port, issue("client")), "");
}

TEST_F(encryption_test, who_is_refused_learns_why) {
  const auto port = there_.publish(0, {.security = issue("server")});
  const auto mine = issue("client");
  const auto expect = [this](uint16_t at, const security& how, const std::string& why) {
    const auto said = talk(at, how);
    EXPECT_TRUE(absl::StrContains(said, why)) << said;
  };
  auto no_certificate = authority_.issue(in_dir("unused"));
  no_certificate.certificate = no_certificate.key = "";
  expect(port, with(no_certificate), "this side has no certificate");
  auto foreign = stranger_.issue(in_dir("foreign"));
  foreign.authorities = in_dir("authority.crt");
  expect(port, with(foreign), "this side's certificate is signed by an unknown CA");
  const std::chrono::hours day(24);
  expect(port, issue("late", {.from = -2 * day, .until = -day}), "certificate has expired");
  expect(port, security{}, "does it want TLS?");
  // The same for servers.
  const auto unknown = there_.publish(0, {.security = with(stranger_.issue(in_dir("other")))});
  expect(unknown, mine, "the peer's certificate is signed by an unknown CA");
  const auto elsewhere = there_.publish(0, {.security = issue("named", {.hosts = {"db7"}})});
  expect(elsewhere, mine, "is for db7");
  expect(there_.publish(), mine, "does it speak TLS?");
  EXPECT_EQ(talk(port, mine), "");
}

TEST_F(encryption_test, a_certificate_must_be_for_the_address_of_the_node_that_shows_it) {
  const auto where = [](node_id id) { return id == node_id(2) ? "db2:7101" : ""; };
  const auto port = there_.publish(0, {node_id(1), {}, issue("server"), where});
  const auto localhost = issue("client");
  EXPECT_EQ(talk(port, localhost, node_id(2)), "the certificate is not for db2, where node 2 is");
  EXPECT_EQ(talk(port, issue("db2", {.hosts = {"db2"}}), node_id(2)), "");
  EXPECT_EQ(talk(port, localhost, node_id(3)), "") << "it is no member yet";
  auto one_name = issue("cluster", {.hosts = {"troupe.internal"}});
  one_name.name = "troupe.internal";
  const auto other = there_.publish(0, {node_id(1), {}, one_name, where});
  EXPECT_EQ(talk(other, one_name, node_id(2)), "");
}

TEST_F(encryption_test, an_exact_name_wins_and_a_doubt_gives_the_lesser_role) {
  auto server = issue("server", {.hosts = {"127.0.0.1", "db1.a.test", "*.a.test"}});
  server.roles = {.members = {"db1.a.test", "db.b.test", "db.c.test", "*.d.test", "twice"},
                  .operators = {"ann.b.test"},
                  .clients = {"shop.a.test", "shop.d.test", "twice"}};
  const auto port = there_.publish(0, {.security = server});
  // A member's certificate passes check_roles, and all but a client's may ask for hash_log.
  const auto role_of = [&](const std::vector<std::string>& names) -> std::string {
    auto own = issue("peer", {.hosts = names});
    const auto why = talk(port, own);
    own.roles = server.roles;
    const bool is_member = check_roles(own).ok();
    if (why.empty()) return is_member ? "member" : "operator";
    return is_member || why == peer_role::has_no_role ? "refused" : "client";
  };
  EXPECT_EQ(role_of({"shop.a.test", "*.a.test"}), "client");
  EXPECT_EQ(role_of({"shop.a.test", "*.c.test"}), "client");
  EXPECT_EQ(role_of({"db1.a.test", "*.a.test"}), "member");
  EXPECT_EQ(role_of({"*.a.test"}), "client");
  EXPECT_EQ(role_of({"*.b.test"}), "operator");
  EXPECT_EQ(role_of({"*.c.test"}), "member");
  EXPECT_EQ(role_of({"*.d.test"}), "member");
  EXPECT_EQ(role_of({"db1.a.test", "shop.a.test"}), "client");
  EXPECT_EQ(role_of({"twice"}), "client");
  EXPECT_EQ(role_of({"*.e.test"}), "refused");
}

TEST_F(encryption_test, a_listed_client_is_not_taken_for_a_server_because_of_its_wildcard) {
  auto caller = issue("caller");
  caller.roles = {.members = {"db1.a.test"}, .clients = {"shop.a.test"}};
  const auto port_of = [this](const std::string& name) {
    return there_.publish(0, {.security = issue(name, {.hosts = {"127.0.0.1", name, "*.a.test"}})});
  };
  EXPECT_EQ(talk(port_of("db1.a.test"), caller), "");
  EXPECT_EQ(talk(port_of("shop.a.test"), caller), "its certificate is that of no member");
}

TEST_F(encryption_test, a_node_that_was_not_meant_says_so) {
  const auto port = there_.publish(0, {.self = node_id(1)});
  EXPECT_EQ(talk(port, {}, node_id(3), node_id(2)), "this is node 1, not node 2");
  EXPECT_EQ(talk(port, {}, node_id(3), node_id(1)), "");
}

TEST_F(encryption_test, a_cluster_moves_to_tls_node_by_node) {
  auto moving = issue("moving");
  moving.insecure = true;
  const auto both = there_.publish(0, {.security = moving});
  EXPECT_EQ(talk(both, security{}), "");
  EXPECT_EQ(talk(both, issue("client")), "");
  const auto plain = there_.publish(), encrypted = there_.publish(0, {.security = issue("server")});
  for (const auto port : {plain, both, encrypted}) {
    peer_link::options o;
    o.owner = here_.server();
    o.address = absl::StrCat("127.0.0.1:", port);
    o.timing = quick;
    o.greeting_timeout = patience;  // a TLS handshake is slow on a busy machine
    o.security = moving;
    const peer_actor link{here_.system().spawn(as_actor<peer_link>, o)};
    const auto end = std::chrono::steady_clock::now() + patience;
    bool answered = false;
    while (!answered && std::chrono::steady_clock::now() < end)
      answered = std::holds_alternative<log_hash>(here_.ask<log_hash>(link, hash_log{}));
    EXPECT_TRUE(answered) << port;
  }
}

}  // namespace
}  // namespace troupe
