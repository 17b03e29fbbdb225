// The flags that say who may talk to the node: --network and --tls_… for other nodes and operators,
// --client_tls_…, --users and --protected_mode for Redis clients.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/network/encryption.h"
#include "actors/operations/options/option_table.h"
#include "tools/flags/network_flag.h"
#include "tools/node/gateway/users_file.h"

namespace troupe::tools {

struct access {
  security nodes;                     // of connections to other nodes and operators
  security clients;                   // of those to Redis clients
  std::shared_ptr<users_file> users;  // null: every Redis client may do everything
  chosen_network network = {};
  bool protected_mode = true;  // as in gateway_options
};

absl::StatusOr<access> read_access(const options::option_values& given);

// Fails if other nodes or Redis clients will refuse a certificate of the node at `raft_address`
// (host:port). The message begins with the flag.
absl::Status check_certificates(const access& a, const std::string& raft_address);

// One line for each setting that grants more than it seems to.
std::vector<std::string> access_warnings(const access& a);

struct certificate_expiry {
  std::string flag;  // that names the file, without dashes
  std::chrono::sys_seconds at;
};
// When the first certificate of each file in use expires. Follows reloads; any thread, no I/O.
std::vector<certificate_expiry> certificate_expiries(const access& a);

}  // namespace troupe::tools
