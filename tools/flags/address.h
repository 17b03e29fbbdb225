// Network addresses, as people type them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "actors/network/dialer.h"

namespace troupe::tools {

inline constexpr uint16_t default_raft_port = 7101;

// Returns host:port, as parse_endpoint reads it. A host alone gets the default port. A complete
// address keeps its spelling, because nodes compare their first membership as text. Refuses what
// can never be reached, such as a URL or port 0.
absl::StatusOr<std::string> complete_address(absl::string_view text,
                                             uint16_t default_port = default_raft_port);

// The same for one or more raft addresses, separated by commas or spaces.
absl::StatusOr<std::vector<std::string>> complete_addresses(absl::string_view list);

}  // namespace troupe::tools
