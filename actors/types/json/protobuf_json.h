// Protobuf messages have the JSON form that Protobuf defines.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "absl/status/statusor.h"
#include "actors/types/protobuf_schema.h"

namespace troupe::codec {

// Null unless this program has that message with reflection.
const google::protobuf::Descriptor* find_protobuf(const std::string& name);

absl::StatusOr<std::string> protobuf_from_json(const google::protobuf::Descriptor& type,
                                               const std::string& text,
                                               bool ignores_unknown_fields);
// Names the first enum in `value` that is no enumerator, or is empty. Protobuf itself takes any
// number, and drops an unknown name if it ignores unknown fields.
std::string why_no_enumerator(const google::protobuf::Descriptor& type,
                              const nlohmann::json& value);
absl::StatusOr<std::string> protobuf_to_json(const google::protobuf::Descriptor& type,
                                             const std::string& bytes);
// Adds the OpenAPI schemas of the type and its parts to `all`, and returns a reference to it.
nlohmann::json add_protobuf_schema(const google::protobuf::Descriptor& type, nlohmann::json& all);

inline nlohmann::json reference_to_schema(const std::string& name) {
  return {{"$ref", "#/components/schemas/" + name}};
}

}  // namespace troupe::codec
