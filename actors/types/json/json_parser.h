// Parses JSON from strangers. Unlike nlohmann::json::parse, it bounds depth and size, and refuses a
// member that is there twice.
#pragma once

#include <string_view>

#include <nlohmann/json.hpp>

#include "absl/status/statusor.h"
#include "actors/types/schema.h"

namespace troupe::codec {

// Each value costs far more time and memory than its few bytes of text.
struct json_limits {
  size_t depth = 64, values = 50'000;
};

// A number such as 5.0 or 1.0E7 becomes an integer.
absl::StatusOr<nlohmann::json> parse_json(std::string_view text, json_limits limits = {});

// As from_json, for what was exported: any field may be missing, a time point may have any count,
// and an enum any number.
absl::StatusOr<std::string> from_parsed_json(const schema& type, const nlohmann::json& value);

}  // namespace troupe::codec
