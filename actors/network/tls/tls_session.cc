#include <algorithm>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "actors/network/tls/certificates.h"
#include "actors/network/tls/credentials.h"
#include "actors/network/tls/faults.h"
#include "actors/network/tls/secrets.h"
#include "actors/network/tls/tls.h"

namespace troupe {
namespace {

// What one record may add to its bytes, and how many it may hold.
constexpr size_t record_overhead = 64;
constexpr size_t record_size = SSL3_RT_MAX_PLAIN_LENGTH;

}  // namespace

// What OpenSSL calls during a handshake.
struct tls_session::callbacks {
  static tls_session& session_of(const SSL* ssl) {
    return *static_cast<tls_session*>(SSL_get_app_data(ssl));
  }

  static int refuse_with_reason(int accepted, X509_STORE_CTX* chain) {
    if (accepted == 1) return 1;
    const auto* ssl = static_cast<SSL*>(
        ::X509_STORE_CTX_get_ex_data(chain, ::SSL_get_ex_data_X509_STORE_CTX_idx()));
    session_of(ssl).refusal_ = chain_fault(chain);
    return 0;
  }

  static int offer_secret(SSL* ssl, const EVP_MD*, const unsigned char** id, size_t* id_size,
                          SSL_SESSION** key) {
    const auto& session = session_of(ssl);
    const auto& secret = *session.credentials_->secret_with_id(session.secret_id_);
    *id = reinterpret_cast<const unsigned char*>(secret.id.data());
    *id_size = secret.id.size();
    *key = new_secret_session(ssl, secret);
    return *key != nullptr ? 1 : 0;
  }

  // After an unknown secret, the handshake goes on with certificates.
  static int find_secret(SSL* ssl, const unsigned char* id, size_t id_size, SSL_SESSION** key) {
    auto& session = session_of(ssl);
    session.secret_id_.assign(id, id + id_size);
    const auto* secret = session.credentials_->secret_with_id(session.secret_id_);
    *key = secret != nullptr ? new_secret_session(ssl, *secret) : nullptr;
    return 1;
  }
};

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
  SSL_set_app_data(ssl_.get(), this);
}

tls_session::~tls_session() = default;

void tls_session::start_client(const std::string& expected, size_t secret) {
  if (!end_.ok()) return;
  ::SSL_set_connect_state(ssl_.get());
  ::SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER, &callbacks::refuse_with_reason);
  if (secret < credentials_->secrets.size()) {
    secret_id_ = credentials_->secrets[secret].id;
    ::SSL_set_psk_use_session_callback(ssl_.get(), &callbacks::offer_secret);
    ::SSL_set_ciphersuites(ssl_.get(), secret_cipher_suite);
    SSL_set_min_proto_version(ssl_.get(), TLS1_3_VERSION);
  }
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
                     &callbacks::refuse_with_reason);
  if (!settings_->files().secret_file.empty())
    ::SSL_set_psk_find_session_callback(ssl_.get(), &callbacks::find_secret);
  else if (::SSL_get_certificate(ssl_.get()) == nullptr)
    end_ = absl::InvalidArgumentError("a TLS server needs a certificate");
}

absl::Status tls_session::receive(std::string_view bytes, std::vector<char>& plain,
                                  std::vector<char>& wire) {
  if (!end_.ok()) return end_;
  const call now(*this, bytes, wire);
  if (!established_) end_ = shake_hands(bytes);
  if (established_ && end_.ok()) end_ = check_trust();
  if (established_ && end_.ok()) end_ = decrypt(bytes.size(), plain);
  if (established_ && end_.ok() && !kept_.empty()) end_ = encrypt(std::exchange(kept_, {}));
  return end_;
}

absl::Status tls_session::send(std::string_view bytes, std::vector<char>& wire) {
  if (!end_.ok()) return end_;
  if (established_ && !(end_ = check_trust()).ok()) return end_;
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

// Sessions are never resumed, so OpenSSL says this only of a pre-shared key.
bool tls_session::peer_has_secret() const {
  return established_ && ::SSL_session_reused(ssl_.get()) == 1;
}

// The handshake has judged the peer, so this has work only after a change of the files.
absl::Status tls_session::check_trust() {
  if (!credentials_->is_replaced) return absl::OkStatus();
  credentials_ = settings_->current();
  if (peer_has_secret() && credentials_->secret_with_id(secret_id_) == nullptr)
    return absl::UnauthenticatedError("the peer's secret is no longer in the file");
  if (::SSL_get0_peer_certificate(ssl_.get()) != nullptr &&
      !credentials_->has_ca_of_peer(ssl_.get()))
    return absl::UnauthenticatedError("the peer's CA is no longer in the file");
  return absl::OkStatus();
}

absl::Status tls_session::shake_hands(std::string_view bytes) {
  if (::SSL_is_server(ssl_.get()) == 1)
    if (auto refused = guard_.look(bytes); !refused.ok()) return refused;
  established_ = ::SSL_do_handshake(ssl_.get()) == 1;
  if (established_) return absl::OkStatus();
  const auto& files = settings_->files();
  const bool lacks_secret = files.certificate.empty() && !files.secret_file.empty() &&
                            (!refusal_.empty() || is_failure_to_agree());
  auto status = outcome();
  if (status.ok() || !lacks_secret) return status;
  if (::SSL_is_server(ssl_.get()) == 0)
    return absl::UnauthenticatedError("the peer does not take this side's secret");
  return absl::UnauthenticatedError(secret_id_.empty() ? "the peer has no secret"
                                                       : "the peer has another secret");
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
