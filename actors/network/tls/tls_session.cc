#include <algorithm>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "actors/network/tls/certificates.h"
#include "actors/network/tls/credentials.h"
#include "actors/network/tls/faults.h"
#include "actors/network/tls/tls.h"

namespace troupe {
namespace {

// What one record may add to its bytes, and how many it may hold.
constexpr size_t record_overhead = 64;
constexpr size_t record_size = SSL3_RT_MAX_PLAIN_LENGTH;

int refuse_with_reason(int accepted, X509_STORE_CTX* chain) {
  if (accepted == 1) return 1;
  auto* ssl = static_cast<SSL*>(
      ::X509_STORE_CTX_get_ex_data(chain, ::SSL_get_ex_data_X509_STORE_CTX_idx()));
  *static_cast<std::string*>(SSL_get_app_data(ssl)) = chain_fault(chain);
  return 0;
}

}  // namespace

// Lets OpenSSL read from the caller's bytes and write to the caller's buffer, until the call ends.
// A BIO of our own does it, because OpenSSL's memory BIOs would copy all bytes once more, and keep
// the room for the largest message.
class tls_session::call {
 public:
  call(tls_session& session, std::string_view in, std::vector<char>& out) : session_(session) {
    session_.ends_ = {in, &out};
    ::ERR_clear_error();
  }
  ~call() { session_.ends_ = {}; }
  call(const call&) = delete;
  call& operator=(const call&) = delete;

  static BIO* bio(ends& e) {
    static BIO_METHOD* const method = [] {
      auto* m = ::BIO_meth_new(::BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "caller's bytes");
      ::BIO_meth_set_read_ex(m, &read);
      ::BIO_meth_set_write_ex(m, &write);
      ::BIO_meth_set_ctrl(m, [](BIO*, int command, long, void*) -> long {
        return command == BIO_CTRL_FLUSH ? 1 : 0;
      });
      return m;
    }();
    auto* made = ::BIO_new(method);
    ::BIO_set_data(made, &e);
    ::BIO_set_init(made, 1);
    return made;
  }

 private:
  static int read(BIO* bio, char* to, size_t most, size_t* count) {
    auto& in = static_cast<ends*>(::BIO_get_data(bio))->in;
    BIO_clear_retry_flags(bio);
    *count = in.copy(to, most);
    in.remove_prefix(*count);
    if (*count > 0) return 1;
    BIO_set_retry_read(bio);
    return 0;
  }

  static int write(BIO* bio, const char* from, size_t size, size_t* count) {
    auto* out = static_cast<ends*>(::BIO_get_data(bio))->out;
    if (out == nullptr) return 0;
    out->insert(out->end(), from, from + size);
    *count = size;
    return 1;
  }

  tls_session& session_;
};

tls_session::tls_session(std::shared_ptr<tls_settings> settings)
    : settings_(std::move(settings)),
      credentials_(settings_->current()),
      ssl_(::SSL_new(credentials_->context.get()), &::SSL_free) {
  if (ssl_ == nullptr) {
    end_ = absl::ResourceExhaustedError("no memory for a TLS session");
    return;
  }
  auto* bio = call::bio(ends_);
  ::SSL_set_bio(ssl_.get(), bio, bio);
  SSL_set_app_data(ssl_.get(), &refusal_);
}

tls_session::~tls_session() = default;

void tls_session::start_client(const std::string& expected, size_t) {
  if (!end_.ok()) return;
  ::SSL_set_connect_state(ssl_.get());
  ::SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER, &refuse_with_reason);
  auto* rules = ::SSL_get0_param(ssl_.get());
  if (::X509_VERIFY_PARAM_set1_ip_asc(rules, expected.c_str()) == 1) return;
  // The server learns the name too, so that it can choose among its certificates.
  if (!is_host(expected) ||
      ::X509_VERIFY_PARAM_set1_host(rules, expected.data(), expected.size()) != 1 ||
      SSL_set_tlsext_host_name(ssl_.get(), expected.c_str()) != 1)
    end_ = absl::InvalidArgumentError("no certificate can be for the host '" + expected + "'");
}

void tls_session::start_server(bool asks_for_certificate) {
  if (!end_.ok()) return;
  ::SSL_set_accept_state(ssl_.get());
  if (asks_for_certificate)
    ::SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                     &refuse_with_reason);
  if (::SSL_get_certificate(ssl_.get()) == nullptr)
    end_ = absl::InvalidArgumentError("a TLS server needs a certificate");
}

absl::Status tls_session::receive(std::string_view bytes, std::vector<char>& plain,
                                  std::vector<char>& wire) {
  if (!end_.ok()) return end_;
  const call now(*this, bytes, wire);
  if (!established_) end_ = shake_hands(bytes);
  if (established_ && end_.ok()) end_ = decrypt(bytes.size(), plain);
  if (established_ && end_.ok() && !kept_.empty()) end_ = encrypt(std::exchange(kept_, {}));
  return end_;
}

absl::Status tls_session::send(std::string_view bytes, std::vector<char>& wire) {
  if (!end_.ok()) return end_;
  const call now(*this, {}, wire);
  if (established_ && kept_.empty()) return end_ = encrypt(bytes);
  kept_.append(bytes);
  if (!established_) end_ = shake_hands({});
  return end_;
}

void tls_session::close(std::vector<char>& wire) {
  if (!end_.ok()) return;
  const call now(*this, {}, wire);
  if (established_) ::SSL_shutdown(ssl_.get());
  end_ = absl::CancelledError("this side has closed the connection");
}

bool tls_session::peer_is(const std::string& host) const {
  return match_of_peer(host) != tls_name_match::none;
}

tls_name_match tls_session::match_of_peer(const std::string& host) const {
  return match_name(established_ ? ::SSL_get0_peer_certificate(ssl_.get()) : nullptr, host);
}

absl::Status tls_session::shake_hands(std::string_view bytes) {
  if (::SSL_is_server(ssl_.get()) == 1)
    if (auto refused = guard_.look(bytes); !refused.ok()) return refused;
  established_ = ::SSL_do_handshake(ssl_.get()) == 1;
  return established_ ? absl::OkStatus() : outcome();
}

// `expected` bytes come out, or fewer, or a record more.
absl::Status tls_session::decrypt(size_t expected, std::vector<char>& plain) {
  const size_t room = std::clamp<size_t>(expected, 256, 4 * record_size);
  size_t end = plain.size();
  size_t count = 0;
  do {
    end += count;
    if (end == plain.size()) plain.resize(end + room);
  } while (::SSL_read_ex(ssl_.get(), plain.data() + end, plain.size() - end, &count) == 1);
  plain.resize(end);
  return outcome();
}

absl::Status tls_session::encrypt(std::string_view bytes) {
  if (bytes.empty()) return absl::OkStatus();
  auto& wire = *ends_.out;
  const size_t size =
      wire.size() + bytes.size() + (bytes.size() / record_size + 1) * record_overhead;
  // At least twice the room, or many small messages would each move all that came before them.
  if (size > wire.capacity()) wire.reserve(std::max(size, 2 * wire.capacity()));
  size_t count = 0;
  if (::SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &count) == 1) return absl::OkStatus();
  // OpenSSL writes nothing while it has half a message of the peer about new keys or tickets.
  kept_.append(bytes);
  return outcome();
}

// Why OpenSSL went no further in the last operation. OK: it needs more bytes.
absl::Status tls_session::outcome() {
  switch (::SSL_get_error(ssl_.get(), 0)) {
    case SSL_ERROR_WANT_READ:
      return absl::OkStatus();
    case SSL_ERROR_ZERO_RETURN:
      ::SSL_shutdown(ssl_.get());
      return absl::CancelledError("the peer has closed the connection");
    default: {
      const auto fault = session_fault();
      return absl::UnauthenticatedError(refusal_.empty() ? fault : refusal_);
    }
  }
}

}  // namespace troupe
