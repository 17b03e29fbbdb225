// A raft port that other machines can reach needs a secret or certificates, unless it is declared
// insecure.
#pragma once

#include <cstdint>

#include "absl/status/status.h"
#include "actors/network/dialer.h"
#include "actors/network/encryption.h"
#include "actors/network_options.h"
#include "caf/fwd.hpp"

namespace troupe {

// How a message spells options: --troupe.secret-file, or --secret_file.
enum class option_spelling : uint8_t { of_programs, of_redis_node };

inline bool needs_loopback(const security& how) { return !how.tls && !how.insecure; }
// kInvalidArgument, with what to do.
absl::Status refusal_of_open_port(const endpoint& at, network_kind network,
                                  option_spelling spelling = option_spelling::of_programs);

// A port that the program has opened passes, and so does one with the certificate of CAF's OpenSSL
// module.
absl::Status check_raft_port(caf::actor_system& system, const endpoint& at, const security& how,
                             const network_options& network);

}  // namespace troupe
