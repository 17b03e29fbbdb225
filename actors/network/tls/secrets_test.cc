// Peers that know each other by a shared secret.
#include "actors/network/tls/secrets.h"

#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "actors/network/tls/tls_fixture.h"

namespace troupe {
namespace {

class secrets_test : public tls_test {
 protected:
  bool have_met() const {
    return client_.end.ok() && server_.end.ok() && client_.session->established() &&
           server_.session->established();
  }
};

TEST_F(secrets_test, peers_with_one_secret_talk_and_the_wire_shows_neither_it_nor_their_bytes) {
  const auto settings = load(with_secrets("secret", old_secret_));
  side client{settings->connect("db1")}, server{settings->accept()};
  std::string wire;
  client.say("the balance is 4711");
  while (!client.wire.empty()) {
    wire += text(client.wire);
    carry(client, server, 7);
    wire += text(server.wire);
    carry(server, client, 7);
  }
  EXPECT_EQ(text(server.plain), "the balance is 4711");
  EXPECT_TRUE(client.session->peer_has_secret() && server.session->peer_has_secret());
  EXPECT_FALSE(absl::StrContains(wire, "balance") || absl::StrContains(wire, old_secret_));
}

// Without a key exchange, whoever learns the secret later could read what was recorded.
TEST_F(secrets_test, a_client_offers_its_secret_only_with_a_key_exchange) {
  side client{load(with_secrets("secret", old_secret_))->connect("db1")};
  client.take({});
  const std::string psk_key_exchange_modes_with_only_dhe{0x00, 0x2d, 0x00, 0x02, 0x01, 0x01};
  EXPECT_TRUE(absl::StrContains(text(client.wire), psk_key_exchange_modes_with_only_dhe));
}

// The values are from Python's hmac. Hosts of different releases must agree on them.
TEST_F(secrets_test, the_id_and_the_key_of_a_secret_never_change) {
  std::vector<shared_secret> read;
  ASSERT_TRUE(read_secrets(save("secret", old_secret_), read).ok());
  EXPECT_EQ(read.at(0).id, "5328b2574783bd601c8f629e38bd0eca");
  EXPECT_EQ(absl::BytesToHexString(read.at(0).key),
            "d83972984e2bb2db3e4e13960f265939f6e5b77715363cfb"
            "e12b38fca03f5b2217df0b2799a71fb23784282aa67e4179");
}

TEST_F(secrets_test, both_sides_learn_why_a_peer_is_refused) {
  const auto secret = with_secrets("secret", old_secret_);
  meet(with_secrets("other", new_secret_), secret);
  EXPECT_EQ(client_.why(), "the peer does not take this side's secret");
  EXPECT_EQ(server_.why(), "the peer has another secret");
  meet(client_files_, secret);
  EXPECT_FALSE(client_.session->established());
  EXPECT_EQ(server_.why(), "the peer has no secret");
  meet(secret, {server_files_.certificate, server_files_.key, ""});
  EXPECT_EQ(client_.why(), "the peer does not take this side's secret");
  EXPECT_FALSE(server_.session->established());
}

TEST_F(secrets_test, a_server_takes_each_of_its_secrets_and_a_client_offers_the_chosen_one) {
  const auto both = with_secrets("both", old_secret_ + "\n" + new_secret_);
  for (const auto& secret : {old_secret_, new_secret_}) {
    meet(with_secrets("one", secret), both);
    EXPECT_TRUE(have_met());
  }
  for (const size_t offered : {0, 1, 2}) {
    client_ = {load(both)->connect("db1", offered)};
    server_ = {load(with_secrets("one", new_secret_))->accept()};
    talk(client_, server_);
    EXPECT_EQ(have_met(), offered == 1);
  }
}

TEST_F(secrets_test, a_node_with_a_secret_and_a_certificate_talks_to_peers_with_either) {
  auto both = server_files_;
  both.secret_file = save("secret", old_secret_);
  for (const auto& other : {tls_files{.secret_file = both.secret_file}, server_files_}) {
    meet(other, both);
    EXPECT_TRUE(have_met()) << client_.why();
    meet(both, other);
    EXPECT_TRUE(have_met()) << client_.why();
    EXPECT_EQ(server_.session->peer_has_secret(), other != server_files_);
  }
  meet({.authorities = both.authorities}, both);
  EXPECT_EQ(server_.why(), "the peer has no certificate");
  EXPECT_EQ(load(both)->own_fault("db7"), "it is for db1, 10.0.0.1, not for db7");
}

TEST_F(secrets_test, a_file_works_as_people_save_it) {
  std::string utf16 = "\xff\xfe";
  for (const char c : old_secret_ + "\r\n") utf16 += {c, '\0'};
  for (const auto& saved : {"\xef\xbb\xbf" + old_secret_ + "\r\n", " " + old_secret_ + " \t\n\n",
                            utf16, "# ours\r\n" + old_secret_ + "  # since January\r\n"}) {
    meet(with_secrets("saved", saved), with_secrets("plain", old_secret_));
    EXPECT_TRUE(have_met()) << absl::CEscape(saved);
  }
}

TEST_F(secrets_test, a_weak_secret_is_refused_and_not_quoted) {
  const auto refusal = [&](const std::string& lines) {
    const auto loaded = tls_settings::load(with_secrets("weak", lines));
    EXPECT_TRUE(absl::IsInvalidArgument(loaded.status())) << lines;
    return std::string(loaded.status().message());
  };
  for (const std::string& weak : {std::string("hunter2"), old_secret_.substr(1),
                                  std::string(64, 'a'), old_secret_ + " " + new_secret_}) {
    const auto why = refusal(new_secret_ + "\n" + weak);
    EXPECT_TRUE(why.starts_with(path("weak") + ": line 2: a secret has at least 32")) << why;
    EXPECT_FALSE(absl::StrContains(why, weak));
  }
  EXPECT_TRUE(absl::StrContains(refusal("\n# none yet\n"), "has no secret"));
  EXPECT_FALSE(tls_settings::load({.secret_file = server_files_.certificate}).ok());
}

}  // namespace
}  // namespace troupe
