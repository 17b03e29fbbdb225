// Values as JSON, by the descriptions of their types. tools/docs/reference/http.md has the forms.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/types/schema.h"

namespace troupe::codec {

// The default is that of an export.
struct json_style {
  bool ignores_unknown_fields = false;
  bool has_times_as_text = false;  // in what is written; both forms are always read
  bool is_for_caller = false;      // what is written has former names, and plain optional documents
};

// Returns the value's bytes. A missing field has its initial value, unless it is required (see
// request_rules.h). An error names the field, and is kResourceExhausted for a value beyond 4 MiB.
absl::StatusOr<std::string> from_json(const schema& type, std::string_view text,
                                      json_style style = {});

// The same from the names and values in the query of a URL, which are decoded already.
absl::StatusOr<std::string> from_query(
    const schema& type, const std::vector<std::pair<std::string, std::string>>& fields,
    json_style style = {});

// As for decode_stored, the bytes may lack the last fields.
absl::StatusOr<std::string> to_json(const schema& type, std::string_view bytes,
                                    json_style style = {});
// A string, or {"base64": …} if the bytes are no UTF-8.
std::string json_of_text(std::string_view bytes);
void append_json_of_text(std::string& out, std::string_view bytes);

// Schemas in OpenAPI 3.0, as a JSON object: those of a message and its result under the given
// names, and those of their structs and enums. Each of these is called NAME#HASH, where the hash
// tells the types of one name apart.
std::string json_schemas(const schema& message, const std::string& message_name,
                         const schema& result, const std::string& result_name, json_style style);

// The fields of a message as OpenAPI's parameters of a query: a JSON array that refers to the
// schemas above. Empty if the fields have no names.
std::string query_parameters(const schema& message, json_style style);

// What a caller that was written for `before` may not cope with, each as a clause. The types have
// passed conversion::between.
std::vector<std::string> breaks_in_request(const schema& before, const schema& now);
std::vector<std::string> breaks_in_result(const schema& before, const schema& now);

}  // namespace troupe::codec
