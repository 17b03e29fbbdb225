#include "actors/operations/api/openapi.h"

#include <set>
#include <vector>

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace troupe {
namespace {

using nlohmann::json;

// The server's URL is relative to the document, so it holds behind a proxy that adds a prefix.
constexpr char empty_document[] = R"({
  "openapi": "3.0.3",
  "info": {"title": "Troupe", "version": "1"},
  "servers": [{"url": "."}],
  "security": [],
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

// Returns the first of WANTED, WANTED_2, WANTED_3 and so on that is not taken, and takes it.
std::string take_unique_name(const std::string& wanted, std::set<std::string>& taken) {
  auto name = wanted;
  for (int n = 2; !taken.insert(name).second; ++n) name = absl::StrCat(wanted, "_", n);
  return name;
}

// TYPE_MESSAGE, with a number if it is taken: order/item_count and order_item/count would share
// one.
class operation_ids {
 public:
  explicit operation_ids(std::span<const api_operation> operations) {
    for (const auto& o : operations) unused_.insert(plain_id(o));
    taken_ = unused_;
  }

  std::string make(const api_operation& o, const std::string& suffix = "") {
    auto wanted = plain_id(o) + suffix;
    if (suffix.empty() && unused_.erase(wanted) != 0) return wanted;
    return take_unique_name(wanted, taken_);
  }

 private:
  static std::string plain_id(const api_operation& o) {
    return absl::StrReplaceAll(o.schema_name(), {{".", "_"}});
  }

  std::set<std::string> unused_, taken_;  // each plain id is kept for the first that has it
};

json header_parameter(const char* name, const char* description) {
  return {{"name", name},
          {"in", "header"},
          {"description", description},
          {"schema", {{"type", "string"}}}};
}

void describe_waiting(const api_operation& o, json& operation) {
  if (o.has_tags) {
    operation["parameters"].push_back(
        header_parameter("If-None-Match", "The ETag of the answer that the caller has"));
    operation["responses"]["200"]["headers"]["ETag"]["schema"]["type"] = "string";
    operation["responses"]["304"]["description"] = "The answer is still that of If-None-Match";
  }
  if (o.can_wait())
    operation["parameters"].push_back(
        header_parameter("Prefer", "`wait=20` waits up to 20 seconds for another answer"));
  if (o.awaits_run) operation["responses"]["202"] = body_with("failure", "The run is still open");
}

json describe_operation(const api_operation& o, const std::string& id) {
  json made{{"operationId", id},
            {"tags", json::array({o.type})},
            {"summary", o.is_read ? "Reads" : "Writes"},
            {"requestBody", body_with(o.schema_name(), "The message")}};
  if (!o.doc.empty()) made["description"] = o.doc;
  made["responses"]["200"] = body_with(o.result_schema_name(), "The result");
  made["responses"]["4XX"] =
      body_with("failure", "The request is refused, or its handler has failed");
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
  describe_waiting(o, made);
  return made;
}

json describe_get(const api_operation& o, const std::string& id) {
  auto made = describe_operation(o, id);
  made.erase("requestBody");
  for (auto& field : json::parse(o.query_parameters))
    made["parameters"].push_back(std::move(field));
  return made;
}

// The schema of a type is called NAME#HASH so far. It gets the bare name, with a number after it if
// another type has that.
std::string with_plain_names(const json& document) {
  std::set<std::string> taken;
  std::vector<std::pair<std::string, std::string>> renamed;
  for (const auto& schema : document["components"]["schemas"].items()) taken.insert(schema.key());
  for (const auto& schema : document["components"]["schemas"].items()) {
    const auto end = schema.key().find('#');
    if (end == std::string::npos) continue;
    renamed.emplace_back(schema.key(), take_unique_name(schema.key().substr(0, end), taken));
  }
  return absl::StrReplaceAll(document.dump(2, ' ', false, json::error_handler_t::replace), renamed);
}

}  // namespace

std::string openapi_document(std::span<const api_operation> operations, bool needs_token) {
  auto made = json::parse(empty_document);
  operation_ids ids(operations);
  std::set<std::string> described_types;
  for (const auto& o : operations) {
    if (!o.doc_of_type.empty() && described_types.insert(o.type).second)
      made["tags"].push_back({{"name", o.type}, {"description", o.doc_of_type}});
    const auto key = o.key_name.empty() ? "" : "/{" + o.key_name + "}";
    auto& path = made["paths"][path_segment(o.type) + key + path_segment(o.message)];
    path["post"] = describe_operation(o, ids.make(o));
    if (!o.query_parameters.empty()) path["get"] = describe_get(o, ids.make(o, "_get"));
    made["components"]["schemas"].update(json::parse(o.schemas));
    if (auto& message = made["components"]["schemas"][o.schema_name()]; !message.contains("$ref"))
      message["title"] = o.message;
    if (const auto& message = made["components"]["schemas"][o.schema_name()];
        message.contains("required") || message.contains("minItems"))
      path["post"]["requestBody"]["required"] = true;
  }
  if (needs_token) {
    made["components"]["securitySchemes"]["token"] = {{"type", "http"}, {"scheme", "bearer"}};
    made["security"][0]["token"] = json::array();
  }
  return with_plain_names(made) + "\n";
}

}  // namespace troupe
