// Parses JSON from strangers. Unlike nlohmann::json::parse, it bounds depth and size, and refuses a
// member that is there twice.
#pragma once

#include <string_view>

#include <nlohmann/json.hpp>

#include "absl/status/statusor.h"

namespace troupe::codec {

// A number such as 5.0 becomes an integer.
absl::StatusOr<nlohmann::json> parse_json(std::string_view text);

}  // namespace troupe::codec
