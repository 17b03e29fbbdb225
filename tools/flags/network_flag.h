// The flag --network, the same for a node and for ctl.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "actors/network/encryption.h"
#include "actors/network_options.h"

namespace troupe::tools {

struct chosen_network {
  network_options options;
  tls_files files = {};  // for CAF's OpenSSL module

  // Call it after prepare_remote.
  void configure(caf::actor_system_config& config) const;
  // What is left of the flags --tls_… for Troupe's own connections.
  security own_security(const security& of_flags) const {
    return options.is_middleman() ? security{.insecure = of_flags.insecure, .roles = of_flags.roles}
                                  : of_flags;
  }
};

// `how` was read from `files`. An error is one line that begins with the flag.
absl::StatusOr<chosen_network> read_network(const std::string& name, const tls_files& files,
                                            const security& how);

}  // namespace troupe::tools
