// Parses JSON from strangers. Unlike nlohmann::json::parse, it bounds depth and size, and refuses a
// member that is there twice.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "absl/container/flat_hash_map.h"
#include "absl/status/statusor.h"
#include "actors/types/schema.h"

namespace troupe::codec {

// Each value costs far more time and memory than its few bytes of text.
struct json_limits {
  size_t depth = 64, values = 50'000;
};

// A number such as 5.0 or 1.0E7 becomes an integer.
absl::StatusOr<nlohmann::json> parse_json(std::string_view text, json_limits limits = {});

// Keeps the text of each object, array and real number that it parses, for a json_document.
class json_sources {
 public:
  // As parse_json. `text` must outlive this. An object or array of the result may be moved.
  absl::Status parse(std::string_view text, nlohmann::json& into, json_limits limits = {});
  // Without line breaks. Any other value gets a new text, which means exactly the same.
  std::string text_of(const nlohmann::json& value) const;

 private:
  absl::flat_hash_map<const void*, std::string_view> texts_;
};

// As from_json, for what was exported: any field may be missing, a time point may have any count,
// and an enum any number.
absl::StatusOr<std::string> from_parsed_json(const schema& type, const nlohmann::json& value,
                                             const json_sources& sources = {});

}  // namespace troupe::codec
