// What the files of a tls_settings held when they were read.
#pragma once

#include <atomic>
#include <memory>
#include <string_view>
#include <vector>

#include <openssl/ssl.h>

#include "absl/status/status.h"
#include "actors/network/tls/secrets.h"
#include "actors/network/tls/tls.h"

namespace troupe {

struct tls_credentials {
  // Takes what is usable, and notes the first `fault`. An unusable certificate or key is replaced
  // by that of `earlier`, which may be null. Secrets and CAs never are. Null: the process lacks
  // memory or descriptors, which must revoke nothing.
  static std::shared_ptr<const tls_credentials> read(const tls_files& files,
                                                     const tls_credentials* earlier);

  // Null if there is none.
  const shared_secret* secret_with_id(std::string_view id) const;
  // Whether the peer's certificate, which has passed a handshake, leads to one of these CAs.
  bool has_ca_of_peer(const SSL* connection) const;

  std::shared_ptr<SSL_CTX> context;
  std::vector<shared_secret> secrets;
  absl::Status fault;
  // Tells sessions to judge their peers again.
  mutable std::atomic<bool> is_replaced = false;
};

}  // namespace troupe
