// The flags that name credentials: --secret_file, --tls_cert, --tls_key and --tls_ca, the same for
// a node and for ctl, and a node's --client_tls_cert and so on.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/network/encryption.h"

namespace troupe::tools {

// `prefix` is what the names of the three flags begin with. Null without files. With `anybody` the
// authorities may be missing: the other side then needs no certificate. An error is one line that
// begins with the flag.
absl::StatusOr<std::shared_ptr<tls_settings>> load_tls(const std::string& prefix,
                                                       const tls_files& files, bool anybody);

// Of connections to nodes. Without files they are plain.
absl::StatusOr<security> read_tls(const tls_files& files, const std::string& name, bool insecure);

}  // namespace troupe::tools
