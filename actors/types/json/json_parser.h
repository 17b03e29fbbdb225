// Parses JSON from strangers, with simdjson. It bounds depth and size, and refuses a member that is
// there twice.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/types/json/json.h"
#include "actors/types/json/json_value.h"

namespace troupe::codec {

// Each value costs far more time and memory than its few bytes of text.
struct json_limits {
  size_t depth = 64, values = 50'000;
};

struct parsed_json {
  const json_value& root() const { return values.front(); }

  std::vector<json_value> values;
  std::shared_ptr<const void> texts;  // into which they point
};

absl::StatusOr<parsed_json> parse_json(std::string_view text, json_limits limits = {});

// As from_json.
absl::StatusOr<std::string> from_callers_json(const schema& type, const json_value& value,
                                              json_style style);
// The same for what was exported: any field may be missing, a time point may have any count,
// and an enum any number.
absl::StatusOr<std::string> from_parsed_json(const schema& type, const json_value& value,
                                             json_style style = {});

}  // namespace troupe::codec
