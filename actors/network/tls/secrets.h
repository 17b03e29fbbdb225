// Shared secrets, as external pre-shared keys of TLS 1.3 (RFC 8446, RFC 9257).
#pragma once

#include <string>
#include <vector>

#include <openssl/ssl.h>

#include "absl/status/status.h"

namespace troupe {

// Both are derived from the line of the file. Only `id` is ever sent.
struct shared_secret {
  std::string id;
  std::string key;
};

// The one cipher suite of handshakes with a secret, since a key belongs to one hash function.
inline constexpr char secret_cipher_suite[] = "TLS_AES_256_GCM_SHA384";
// OpenSSL takes a pre-shared key only if it has the session id context of the connection.
inline constexpr unsigned char session_id_context[] = "troupe";

// Appends the secret of each valid line, also if it returns an error. That names the file and the
// first wrong line, and never quotes it. An empty path has no secrets.
absl::Status read_secrets(const std::string& path, std::vector<shared_secret>& into);

// The secret in the form that OpenSSL's callbacks return. Null when there is no memory.
SSL_SESSION* new_secret_session(SSL* connection, const shared_secret& secret);

}  // namespace troupe
