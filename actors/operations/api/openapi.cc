#include "actors/operations/api/openapi.h"

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace troupe {
namespace {

using nlohmann::json;

constexpr char empty_document[] = R"({
  "openapi": "3.0.3",
  "info": {"title": "Troupe", "version": "1"},
  "servers": [{"url": "/"}],
  "components": {"schemas": {"failure": {
    "type": "object",
    "required": ["error", "may_have_taken_effect"],
    "properties": {"error": {"type": "string"}, "may_have_taken_effect": {"type": "boolean"}}}}}
})";

std::string path_segment(const std::string& name) {
  std::string encoded = "/";
  for (const char c : name)
    if (absl::ascii_isalnum(c) || c == '_' || c == '.' || c == '-')
      encoded += c;
    else
      absl::StrAppend(&encoded, "%", absl::Hex(static_cast<unsigned char>(c), absl::kZeroPad2));
  return encoded;
}

json body_with(const std::string& schema, const char* description) {
  json body{{"description", description}};
  body["content"]["application/json"]["schema"]["$ref"] = "#/components/schemas/" + schema;
  return body;
}

json describe_operation(const api_operation& o) {
  json made{{"operationId", absl::StrReplaceAll(o.schema_name(), {{".", "_"}})},
            {"tags", json::array({o.type})},
            {"summary", o.is_read ? "Reads" : "Writes"},
            {"requestBody", body_with(o.schema_name(), "The message")}};
  made["responses"]["200"] = body_with(o.result_schema_name(), "The result");
  made["responses"]["default"] = body_with("failure", "An error");
  if (!o.key_name.empty())
    made["parameters"][0] = {
        {"name", o.key_name}, {"in", "path"}, {"required", true}, {"schema", {{"type", "string"}}}};
  if (!o.is_read)
    made["parameters"].push_back(
        {{"name", "Idempotency-Key"},
         {"in", "header"},
         {"description", "A write that is repeated with this key takes effect once"},
         {"schema",
          {{"type", "string"}, {"minLength", 1}, {"maxLength", max_idempotency_key_bytes}}}});
  return made;
}

}  // namespace

std::string openapi_document(std::span<const api_operation> operations, bool needs_token) {
  auto made = json::parse(empty_document);
  for (const auto& o : operations) {
    const auto key = o.key_name.empty() ? "" : "/{" + o.key_name + "}";
    made["paths"][path_segment(o.type) + key + path_segment(o.message)]["post"] =
        describe_operation(o);
    made["components"]["schemas"].update(json::parse(o.schemas));
  }
  if (needs_token) {
    made["components"]["securitySchemes"]["token"] = {{"type", "http"}, {"scheme", "bearer"}};
    made["security"][0]["token"] = json::array();
  }
  return made.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

}  // namespace troupe
