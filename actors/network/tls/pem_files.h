// Loads PEM files into an OpenSSL context. An error names the file by `names`, which differ from
// `paths` if those are copies. An empty path loads nothing.
#pragma once

#include <openssl/ssl.h>

#include "absl/status/status.h"
#include "actors/network/tls/tls.h"

namespace troupe {

inline constexpr size_t max_pem_file_size = 16 << 20;

// With its key.
absl::Status load_own_certificate(SSL_CTX* context, const tls_files& paths, const tls_files& names);
// Loads each certificate that is intact, also if it returns an error for the rest of the file.
absl::Status load_authorities(SSL_CTX* context, const tls_files& paths, const tls_files& names);

}  // namespace troupe
