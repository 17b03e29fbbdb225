// A secret or CA that is gone from its file is revoked, whatever else is wrong.
#include <sstream>

#include "actors/network/tls/tls_fixture.h"

namespace troupe {
namespace {

class revocation_test : public tls_test {
 protected:
  struct connection {
    side client, server;

    bool carries_bytes() {
      server.plain.clear();
      if (!client.session->send("hello", client.wire).ok()) return false;
      talk(client, server);
      return text(server.plain) == "hello";
    }
  };

  static connection between(tls_settings& client, tls_settings& server) {
    connection made{{client.connect("db1")}, {server.accept()}};
    talk(made.client, made.server);
    return made;
  }
  static std::string content_of(const std::string& file) {
    return (std::ostringstream() << std::ifstream(file).rdbuf()).str();
  }
};

TEST_F(revocation_test, a_removed_secret_loses_its_connections_and_the_others_keep_theirs) {
  const auto leaked = load(with_secrets("leaked", old_secret_));
  const auto kept = load(with_secrets("kept", new_secret_));
  for (const char* rest : {"", "\ntoo short"}) {
    const auto server = load(with_secrets("server", old_secret_ + "\n" + new_secret_));
    auto of_leaked = between(*leaked, *server), of_kept = between(*kept, *server);
    auto only_listens = between(*leaked, *server), to_leaked = between(*server, *leaked);
    connection half_open{{leaked->connect("db1")}, {server->accept()}};
    ASSERT_TRUE(of_leaked.carries_bytes());
    save("server", new_secret_ + rest);
    EXPECT_EQ(server->refresh().ok(), *rest == '\0');
    EXPECT_FALSE(of_leaked.carries_bytes());
    EXPECT_EQ(of_leaked.server.why(), "the peer's secret is no longer in the file");
    EXPECT_FALSE(only_listens.server.session->send("news", only_listens.server.wire).ok());
    EXPECT_FALSE(to_leaked.carries_bytes());
    EXPECT_FALSE(half_open.carries_bytes());
    EXPECT_FALSE(between(*leaked, *server).carries_bytes());
    EXPECT_TRUE(of_kept.carries_bytes());
    EXPECT_TRUE(between(*kept, *server).carries_bytes());
  }
}

TEST_F(revocation_test, without_its_file_no_secret_counts_until_the_file_is_back) {
  const auto client = load(with_secrets("client", old_secret_));
  const auto server = load(with_secrets("server", old_secret_));
  std::filesystem::remove(path("server"));
  for (int i = 0; i < 2; ++i) EXPECT_FALSE(server->refresh().ok());
  EXPECT_FALSE(between(*client, *server).carries_bytes());
  EXPECT_FALSE(between(*server, *server).carries_bytes());
  save("server", old_secret_);
  EXPECT_TRUE(server->refresh().ok());
  EXPECT_TRUE(between(*client, *server).carries_bytes());
}

TEST_F(revocation_test, a_removed_ca_loses_its_connections_though_the_other_files_are_wrong) {
  auto foreign = test_authority(path("other.crt"), "another authority").issue(path("foreign"));
  const auto own_ca = content_of(server_files_.authorities);
  const auto both_cas = own_ca + content_of(foreign.authorities);
  foreign.authorities = server_files_.authorities;
  const auto removed = load(foreign), kept = load(client_files_);
  for (const auto& [cas, has_key] :
       {std::pair(own_ca, true), {own_ca, false}, {own_ca.substr(0, 200) + "\n" + own_ca, true}}) {
    const auto server = load({server_files_.certificate, save("key", content_of(server_files_.key)),
                              save("cas", both_cas)});
    auto of_removed = between(*removed, *server), of_kept = between(*kept, *server);
    ASSERT_TRUE(of_removed.carries_bytes());
    save("cas", cas);
    if (!has_key) save("key", "half a k");
    EXPECT_EQ(server->refresh().ok(), cas == own_ca && has_key);
    EXPECT_FALSE(of_removed.carries_bytes());
    EXPECT_EQ(of_removed.server.why(), "the peer's CA is no longer in the file");
    EXPECT_FALSE(between(*removed, *server).carries_bytes());
    EXPECT_TRUE(of_kept.carries_bytes());
    EXPECT_TRUE(between(*kept, *server).carries_bytes());
  }
}

}  // namespace
}  // namespace troupe
