// Reads the certificates that OpenSSL has loaded. The pointers live as long as their context.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include <openssl/ssl.h>

#include "actors/network/tls/tls.h"

namespace troupe {

// The own certificate first, then the intermediate CAs of its file.
std::vector<X509*> own_chain(SSL_CTX* context);
std::vector<X509*> trusted_cas(SSL_CTX* context);

std::optional<std::chrono::sys_seconds> earliest_expiry(const std::vector<X509*>& certificates);

// "has expired", "is not valid yet", or empty.
std::string date_fault(const X509* certificate);

// OpenSSL would take a leading dot for any host of that domain, and no name for any host at all.
inline bool is_host(const std::string& text) { return !text.empty() && text.front() != '.'; }

// As tls_session::peer_is. `certificate` may be null.
tls_name_match match_name(X509* certificate, const std::string& name);

}  // namespace troupe
