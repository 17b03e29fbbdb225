#include "actors/network/tls/credentials.h"

#include <algorithm>

#include <openssl/err.h>

#include "actors/network/tls/pem_files.h"

namespace troupe {
namespace {

// The most bytes that a peer's certificates may have. OpenSSL has a buffer of this size anyway.
constexpr long most_certificate_bytes = 20'000;

// Null when there is no memory.
std::shared_ptr<SSL_CTX> new_context() {
  std::shared_ptr<SSL_CTX> made(::SSL_CTX_new(::TLS_method()), &::SSL_CTX_free);
  if (made == nullptr) return nullptr;
  auto* c = made.get();
  SSL_CTX_set_min_proto_version(c, TLS1_2_VERSION);
  ::SSL_CTX_set_options(c, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_NO_TICKET);
#ifdef SSL_OP_NO_RX_CERTIFICATE_COMPRESSION
  // From OpenSSL 3.2 on, a short message of a stranger could expand to a long list of certificates.
  ::SSL_CTX_set_options(c, SSL_OP_NO_RX_CERTIFICATE_COMPRESSION);
#endif
  // Forward secrecy and authenticated encryption, in TLS 1.2 and with a pre-shared key.
  ::SSL_CTX_set_cipher_list(c, "ECDHE+AESGCM:ECDHE+CHACHA20");
  ::SSL_CTX_clear_options(c, SSL_OP_ALLOW_NO_DHE_KEX);
  // Every session verifies its peer anew.
  SSL_CTX_set_session_cache_mode(c, SSL_SESS_CACHE_OFF);
  ::SSL_CTX_set_num_tickets(c, 0);
  ::SSL_CTX_set_session_id_context(c, session_id_context, sizeof session_id_context);
  SSL_CTX_set_max_cert_list(c, most_certificate_bytes);
  // Idle connections hold no buffers.
  SSL_CTX_set_mode(c, SSL_MODE_RELEASE_BUFFERS);
  // OpenSSL would ask for the passphrase of a key on the terminal.
  ::SSL_CTX_set_default_passwd_cb(c, [](char*, int, int, void*) { return -1; });
  return made;
}

void copy_own_certificate(SSL_CTX* from, SSL_CTX* to) {
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(from, &chain);
  ::SSL_CTX_use_cert_and_key(to, ::SSL_CTX_get0_certificate(from), ::SSL_CTX_get0_privatekey(from),
                             chain, /*override=*/1);
}

}  // namespace

std::shared_ptr<const tls_credentials> tls_credentials::read(const tls_files& files,
                                                             const tls_credentials* earlier) {
  auto made = std::make_shared<tls_credentials>();
  made->context = new_context();
  if (made->context == nullptr) return nullptr;
  made->fault = load_own_certificate(made->context.get(), files, files);
  if (!made->fault.ok() && earlier != nullptr) {
    // The failed attempt may have left a certificate of another algorithm.
    made->context = new_context();
    if (made->context == nullptr) return nullptr;
    copy_own_certificate(earlier->context.get(), made->context.get());
  }
  for (const auto& trusted : {load_authorities(made->context.get(), files, files),
                              read_secrets(files.secret_file, made->secrets)}) {
    if (absl::IsResourceExhausted(trusted)) return nullptr;
    made->fault.Update(trusted);
  }
  return made;
}

const shared_secret* tls_credentials::secret_with_id(std::string_view id) const {
  const auto found = std::ranges::find(secrets, id, &shared_secret::id);
  return found == secrets.end() ? nullptr : &*found;
}

// Dates count only in a handshake.
bool tls_credentials::has_ca_of_peer(const SSL* connection) const {
  const std::unique_ptr<X509_STORE_CTX, decltype(&::X509_STORE_CTX_free)> check(
      ::X509_STORE_CTX_new(), &::X509_STORE_CTX_free);
  if (!check || ::X509_STORE_CTX_init(check.get(), ::SSL_CTX_get_cert_store(context.get()),
                                      ::SSL_get0_peer_certificate(connection),
                                      ::SSL_get_peer_cert_chain(connection)) != 1)
    return false;
  ::X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME);
  const bool is_trusted = ::X509_verify_cert(check.get()) == 1;
  ::ERR_clear_error();
  return is_trusted;
}

}  // namespace troupe
