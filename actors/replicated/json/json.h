// Values as JSON, by the descriptions of their types. tools/docs/http.md has the forms.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "actors/replicated/types/schema.h"

namespace troupe::codec {

// Returns the value's bytes. A missing field has its initial value. An error names the field, and
// is kResourceExhausted for a value beyond 4 MiB.
absl::StatusOr<std::string> from_json(const schema& type, std::string_view text);

// As for decode_stored, the bytes may lack the last fields.
absl::StatusOr<std::string> to_json(const schema& type, std::string_view bytes);
std::string json_of_text(const std::string& bytes);

// Schemas in OpenAPI 3.0, as a JSON object: those of a message and its result under the given
// names, and those that they refer to under longer ones.
std::string json_schemas(const schema& message, const std::string& message_name,
                         const schema& result, const std::string& result_name);

// "cart" for "shop::cart".
std::string without_namespace(const std::string& name);

}  // namespace troupe::codec
