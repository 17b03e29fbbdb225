// Parses how operators write nodes, addresses and log ids.
#pragma once

#include <map>
#include <span>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "actors/core/membership.h"
#include "actors/operations/join/member_list.h"

namespace troupe::tools {

// Each function returns kInvalidArgument, with one line, for a word that it cannot parse.

// host:port at which other hosts reach the node; a host alone gets the default port
absl::StatusOr<std::string> parse_address(absl::string_view word);
// Words ID or ID=host:port, with no id twice. The address is empty for a word without one.
absl::StatusOr<std::map<node_id, core::member>> parse_nodes(std::span<const std::string> words);
// As log ids are printed: T3.N1/57 is index 57, written by node 1 in term 3.
absl::StatusOr<log_id> parse_log_id(absl::string_view word);

}  // namespace troupe::tools
