// Loads PEM files into an OpenSSL context.
#pragma once

#include <openssl/ssl.h>

#include "absl/status/status.h"
#include "actors/network/tls/tls.h"

namespace troupe {

// Loads the certificate with its key, and the authorities; either path may be empty. An error names
// the file by `names`, which differ from `paths` if those are copies.
absl::Status load_pem_files(SSL_CTX* context, const tls_files& paths, const tls_files& names);

}  // namespace troupe
