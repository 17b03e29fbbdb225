// What two sessions make of each other.
#include "actors/network/tls/tls_fixture.h"

namespace troupe {
namespace {

using std::chrono::hours;
using answers = std::pair<std::string, std::string>;

TEST_F(tls_test, both_sides_talk_in_pieces_of_any_size) {
  const auto client = load(client_files_);
  const auto server = load(server_files_);
  for (const size_t piece : {1, 7, 100'000}) {
    client_ = {client->connect("db1")};
    server_ = {server->accept()};
    client_.say("sent before ");
    client_.say("the handshake");
    EXPECT_FALSE(client_.session->established());
    talk(client_, server_, piece);
    EXPECT_TRUE(client_.session->established() && server_.session->established());
    EXPECT_EQ(text(server_.plain), "sent before the handshake");
    server_.say("answer");
    talk(client_, server_, piece);
    EXPECT_EQ(text(client_.plain), "answer");
    EXPECT_TRUE(client_.end.ok() && server_.end.ok());
  }
}

TEST_F(tls_test, large_messages_arrive_whole) {
  meet(client_files_, server_files_);
  std::string large(32 << 20, 'x');
  for (size_t i = 0; i < large.size(); i += 1000) large[i] = static_cast<char>(i / 1000);
  client_.say(large);
  EXPECT_LT(client_.wire.capacity(), large.size() * 101 / 100) << "room for it was made once";
  server_.say({large.data(), 5'000'000});
  talk(client_, server_);
  EXPECT_TRUE(text(server_.plain) == large);
  EXPECT_TRUE(text(client_.plain) == large.substr(0, 5'000'000));
}

TEST_F(tls_test, a_certificate_is_for_its_hosts) {
  const test_authority::wish w{.hosts = {"db1", "*.example.com", "10.0.0.1", "::1"}};
  for (const auto* host : {"db1", "DB1", "a.example.com", "10.0.0.1", "::1"}) {
    EXPECT_EQ(server_with(w, host), answers()) << host;
    EXPECT_TRUE(client_.session->peer_is(host));
  }
  for (const auto* host : {"db2", "example.com", "a.b.example.com", "10.0.0.2"}) {
    EXPECT_EQ(server_with(w, host).first,
              std::string("the peer's certificate is for db1, *.example.com, 10.0.0.1, "
                          "0:0:0:0:0:0:0:1, not for ") +
                  host);
    EXPECT_FALSE(client_.session->established());
  }
  EXPECT_EQ(server_.why(), "the peer refuses: this side's certificate is not accepted");
  for (const auto* host : {"", ".example.com"})
    EXPECT_EQ(server_with(w, host).first,
              std::string("no certificate can be for the host '") + host + "'");
}

TEST_F(tls_test, the_subject_counts_only_without_alternative_names) {
  EXPECT_EQ(server_with({.hosts = {}, .common = "db1"}), answers());
  EXPECT_EQ(server_with({.hosts = {}, .common = "db2"}).first,
            "the peer's certificate is for CN=db2, not for db1");
  EXPECT_EQ(server_with({.hosts = {"db2"}, .common = "db1"}).first,
            "the peer's certificate is for db2, not for db1");
}

TEST_F(tls_test, a_server_knows_its_client) {
  meet(client_files_, server_files_);
  for (const auto* host : {"localhost", "127.0.0.1"})
    EXPECT_TRUE(server_.session->peer_is(host)) << host;
  for (const auto* host : {"db1", "10.0.0.1", "", ".localhost"})
    EXPECT_FALSE(server_.session->peer_is(host)) << host;
}

TEST_F(tls_test, dates_count) {
  EXPECT_EQ(server_with({.hosts = {"db1"}, .from = hours(-2), .until = hours(-1)}),
            answers("the peer's certificate has expired",
                    "the peer refuses: this side's certificate has expired"));
  EXPECT_EQ(server_with({.hosts = {"db1"}, .from = hours(1), .until = hours(2)}),
            answers("the peer's certificate is not valid yet",
                    "the peer refuses: this side's certificate is not accepted"));
  EXPECT_EQ(client_with(authority_.issue(path("odd"), {.from = hours(-2), .until = hours(-1)})),
            answers("the peer refuses: this side's certificate has expired",
                    "the peer's certificate has expired"));
}

TEST_F(tls_test, an_unknown_authority_is_refused_by_either_side) {
  const test_authority other(path("other.crt"), "other");
  const test_authority namesake(path("namesake.crt"));
  for (const auto& [authority, name] :
       {std::pair(&other, "other"), {&namesake, "test authority"}}) {
    const std::string why =
        std::string("the peer's certificate is signed by an unknown CA (CN=") + name + ")";
    auto stranger = authority->issue(path("stranger"), {.hosts = {"db1"}});
    stranger.authorities = client_files_.authorities;
    EXPECT_EQ(client_with(stranger).second, why);
    EXPECT_TRUE(client_.why().starts_with("the peer refuses: ")) << client_.why();
    meet(client_files_, stranger);
    EXPECT_EQ(client_.why(), why);
    EXPECT_TRUE(server_.why().starts_with("the peer refuses: ")) << server_.why();
  }
}

TEST_F(tls_test, a_client_needs_a_certificate_where_there_are_authorities) {
  const tls_files nameless{.authorities = client_files_.authorities};
  EXPECT_EQ(client_with(nameless), answers("the peer refuses: this side has no certificate",
                                           "the peer has no certificate"));
  auto open = server_files_;
  open.authorities = "";
  meet(nameless, open);
  EXPECT_TRUE(client_.session->established() && server_.session->established());
  EXPECT_FALSE(server_.session->peer_is("localhost"));
}

TEST_F(tls_test, a_certificate_serves_its_purpose_only) {
  EXPECT_EQ(client_with(authority_.issue(path("odd"), {.usage = "clientAuth"})), answers());
  EXPECT_EQ(client_with(authority_.issue(path("odd"), {.usage = "serverAuth"})).second,
            "the peer's certificate is not for this purpose (extended key usage)");
}

TEST_F(tls_test, a_peer_without_tls_is_called_so) {
  for (const std::string bytes : {"PING\r\n", "*1\r\n$4\r\nPING\r\n", "GET / HTTP/1.1\r\n\r\n",
                                  "\x80\x2e\x01\x03\x01", "\xff"}) {
    server_ = {load(server_files_)->accept()};
    server_.take(bytes);
    EXPECT_EQ(server_.why(), "the peer speaks no TLS") << bytes;
  }
  for (const std::string bytes : {"-ERR unknown command\r\n", "HTTP/1.1 400 Bad Request\r\n\r\n"}) {
    client_ = {load(client_files_)->connect("db1")};
    client_.take({});
    client_.take(bytes);
    EXPECT_EQ(client_.why(), "the peer speaks no TLS") << bytes;
  }
}

TEST_F(tls_test, garbage_ends_a_session) {
  meet(client_files_, server_files_);
  client_.say("hello");
  client_.wire.back() ^= 1;
  talk(client_, server_);
  EXPECT_EQ(server_.why(), "bytes of the peer were changed on the way");
  EXPECT_TRUE(client_.why().starts_with("the peer refuses: ")) << client_.why();
  EXPECT_TRUE(server_.plain.empty());
  EXPECT_EQ(server_.session->send("more", server_.wire), server_.end);
  EXPECT_TRUE(server_.wire.empty());
}

TEST_F(tls_test, either_side_may_close) {
  meet(client_files_, server_files_);
  client_.say("last words");
  client_.session->close(client_.wire);
  carry(client_, server_, 1000);
  EXPECT_EQ(text(server_.plain), "last words");
  EXPECT_EQ(server_.end, absl::CancelledError("the peer has closed the connection"));
  EXPECT_FALSE(server_.wire.empty()) << "it says goodbye too";
}

}  // namespace
}  // namespace troupe
