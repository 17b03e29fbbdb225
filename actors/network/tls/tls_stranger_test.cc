// Peers that are not of this library, and what they can make a session hold.
#include <malloc.h>

#include <atomic>
#include <fstream>

#include <openssl/crypto.h>
#include <openssl/ssl.h>

#include "actors/network/tls/tls_fixture.h"

namespace troupe {
namespace {

// What OpenSSL holds, in bytes, and the most that it held.
std::atomic<size_t> held = 0;
std::atomic<size_t> peak = 0;

void* counted(void* p) {
  held += ::malloc_usable_size(p);
  peak = std::max(peak.load(), held.load());
  return p;
}

void* uncounted(void* p) {
  held -= ::malloc_usable_size(p);
  return p;
}

// OpenSSL must learn of these functions before it allocates anything.
const int counts = ::CRYPTO_set_mem_functions(
    [](size_t size, const char*, int) { return counted(std::malloc(size)); },
    [](void* p, size_t size, const char*, int) {
      return counted(std::realloc(uncounted(p), size));
    },
    [](void* p, const char*, int) { std::free(uncounted(p)); });

// The most that `work` made OpenSSL hold, beyond what it held before.
template <class Work>
size_t most_held(Work work) {
  EXPECT_EQ(counts, 1);
  const size_t before = held;
  peak = before;
  work();
  return peak - before;
}

// OpenSSL, used directly.
class stranger {
 public:
  stranger(const tls_files& files, bool server) : context_(::SSL_CTX_new(::TLS_method())) {
    ::SSL_CTX_use_certificate_chain_file(context_, files.certificate.c_str());
    ::SSL_CTX_use_PrivateKey_file(context_, files.key.c_str(), SSL_FILETYPE_PEM);
    ::SSL_CTX_load_verify_file(context_, files.authorities.c_str());
    ::SSL_CTX_set_session_id_context(context_, reinterpret_cast<const unsigned char*>("x"), 1);
    if (server) ::SSL_CTX_set_verify(context_, SSL_VERIFY_PEER, nullptr);
    server_ = server;
  }
  ~stranger() {
    ::SSL_free(ssl_);
    ::SSL_CTX_free(context_);
  }
  stranger(const stranger&) = delete;
  stranger& operator=(const stranger&) = delete;

  SSL_CTX* context() { return context_; }
  SSL* ssl() {
    if (ssl_ == nullptr) {
      ssl_ = ::SSL_new(context_);
      ::SSL_set_bio(ssl_, ::BIO_new(::BIO_s_mem()), ::BIO_new(::BIO_s_mem()));
      if (server_)
        ::SSL_set_accept_state(ssl_);
      else
        ::SSL_set_connect_state(ssl_);
    }
    return ssl_;
  }

  // Takes bytes, and returns the plain ones.
  std::string take(std::string_view bytes) {
    ::BIO_write(::SSL_get_rbio(ssl()), bytes.data(), static_cast<int>(bytes.size()));
    std::string plain;
    char c = 0;
    while (::SSL_read(ssl_, &c, 1) == 1) plain += c;
    return plain;
  }
  // What it has to send.
  std::string wire() {
    std::string bytes(100'000, 0);
    const int size =
        ::BIO_read(::SSL_get_wbio(ssl()), bytes.data(), static_cast<int>(bytes.size()));
    return bytes.substr(0, size > 0 ? size : 0);
  }

 private:
  SSL_CTX* context_;
  SSL* ssl_ = nullptr;
  bool server_ = false;
};

std::string talk(stranger& other, side& ours) {
  std::string heard = other.take({});
  for (auto bytes = other.wire(); !bytes.empty() || !ours.wire.empty(); bytes = other.wire()) {
    ours.take(bytes);
    heard += other.take(text(std::exchange(ours.wire, {})));
  }
  return heard;
}

class tls_stranger_test : public tls_test {};

TEST_F(tls_stranger_test, tls_1_2_is_spoken_and_not_negotiated_again) {
  stranger client(client_files_, false);
  SSL_CTX_set_max_proto_version(client.context(), TLS1_2_VERSION);
  server_ = {load(server_files_)->accept()};
  talk(client, server_);
  ASSERT_TRUE(server_.session->established()) << server_.why();
  EXPECT_TRUE(server_.session->peer_is("localhost"));
  server_.say("hello");
  EXPECT_EQ(talk(client, server_), "hello");
  EXPECT_EQ(::SSL_renegotiate(client.ssl()), 1);
  ::SSL_do_handshake(client.ssl());
  talk(client, server_);
  EXPECT_FALSE(::SSL_is_init_finished(client.ssl()));
  EXPECT_EQ(server_.why(), "the peer refuses: handshake failure") << "OpenSSL insists";
}

TEST_F(tls_stranger_test, tls_1_1_is_refused) {
  stranger client(client_files_, false);
  ::SSL_CTX_set_security_level(client.context(), 0);
  SSL_CTX_set_min_proto_version(client.context(), TLS1_VERSION);
  SSL_CTX_set_max_proto_version(client.context(), TLS1_1_VERSION);
  server_ = {load(server_files_)->accept()};
  talk(client, server_);
  EXPECT_EQ(server_.why(), "the peer speaks no TLS of version 1.2 or later");
}

// Servers send tickets, of two records if records are small. OpenSSL refuses to write between them.
TEST_F(tls_stranger_test, what_is_sent_amid_a_ticket_goes_out_after_it) {
  stranger server(server_files_, true);
  SSL_CTX_set_max_send_fragment(server.context(), 512);
  client_ = {load(client_files_)->connect("db1")};
  client_.take({});
  server.take(text(std::exchange(client_.wire, {})));
  client_.take(server.wire());
  ASSERT_TRUE(client_.session->established());
  server.take(text(std::exchange(client_.wire, {})));
  const auto tickets = server.wire();
  ASSERT_GT(tickets.size(), 600U);
  std::string heard;
  for (const char c : tickets) {
    client_.take({&c, 1});
    client_.say("x");
    heard += server.take(text(std::exchange(client_.wire, {})));
  }
  EXPECT_EQ(client_.why(), "");
  EXPECT_EQ(heard.size(), tickets.size());
}

TEST_F(tls_stranger_test, half_a_handshake_holds_little) {
  const auto settings = load(server_files_);
  const auto hello = [&] {
    client_ = {load(client_files_)->connect("db1")};
    client_.take({});
    return text(client_.wire);
  }();
  std::vector<side> servers(10);
  const size_t most = most_held([&] {
    for (auto& server : servers) {
      server.session = settings->accept();
      server.take(hello);
      EXPECT_FALSE(server.wire.empty());
    }
  });
  EXPECT_LT(most / servers.size(), 64'000U);
}

TEST_F(tls_stranger_test, long_messages_of_strangers_are_refused) {
  const auto settings = load(server_files_);
  // A ClientHello that announces 128 KiB.
  const auto announced = most_held([&] {
    server_ = {settings->accept()};
    server_.take({"\x16\x03\x01\x40\x00\x01\x02\x00\x00", 9});
  });
  EXPECT_EQ(server_.why(), "the peer's first message is not one TLS record");
  EXPECT_LT(announced, 64'000U);

  // A client with very many certificates.
  std::ifstream in(client_files_.authorities);
  const std::string one(std::istreambuf_iterator<char>(in), {});
  std::ofstream out(client_files_.certificate, std::ios::app);
  for (int i = 0; i < 200; ++i) out << one;
  out.close();
  client_ = {load(client_files_)->connect("db1")};
  server_ = {settings->accept()};
  client_.take({});
  carry(client_, server_, 1000);
  carry(server_, client_, 1000);
  EXPECT_GT(client_.wire.size(), 60'000U);
  EXPECT_LT(most_held([&] { carry(client_, server_, 1000); }), 64'000U);
  EXPECT_EQ(server_.why(), "TLS failed: excessive message size");
}

TEST(hello_guard_test, every_hello_is_one_record) {
  const std::string hello("\x16\x03\x01\x00\x06\x01\x00\x00\x02hi", 11);
  const std::string change("\x14\x03\x03\x00\x01\x01", 6);
  const std::string large("\x16\x03\x03\x40\x00\x01\x02\x00\x00", 9);
  const std::string part("\x16\x03\x03\x00\x02\x01\x00\x00\x10", 9);
  const std::string key("\x16\x03\x03\x00\x06\x10", 6);
  const auto takes = [](const std::string& bytes) {
    hello_guard whole;
    hello_guard pieces;
    bool taken = true;
    for (const char c : bytes) taken = taken && pieces.look({&c, 1}).ok();
    EXPECT_EQ(whole.look(bytes).ok(), taken);
    return taken;
  };
  EXPECT_TRUE(takes(hello + change + hello));
  EXPECT_FALSE(takes(hello + change + large));
  EXPECT_FALSE(takes(part));
  EXPECT_TRUE(takes(hello + key + "anything")) << "OpenSSL takes no hello after another message";
}

}  // namespace
}  // namespace troupe
