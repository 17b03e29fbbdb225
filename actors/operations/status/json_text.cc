#include "actors/operations/status/json_text.h"

#include "absl/strings/escaping.h"
#include "proto/utf8.h"

namespace troupe {
namespace {

void keep_exact_bytes(nlohmann::json& j) {
  if (j.is_structured())
    for (auto& part : j) keep_exact_bytes(part);
  else if (j.is_string())
    j = json_of_bytes(j.get_ref<const std::string&>());
}

std::string dump_with_replacements(const nlohmann::json& j) {
  return j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

nlohmann::json json_of_bytes(const std::string& bytes) {
  if (is_utf8(bytes)) return bytes;
  return {{"base64", absl::Base64Escape(bytes)}};
}

std::string json_text(nlohmann::json j) {
  keep_exact_bytes(j);
  return dump_with_replacements(j);
}

std::string readable_text(const std::string& bytes) {
  return is_utf8(bytes) ? bytes
                        : nlohmann::json::parse(dump_with_replacements(bytes)).get<std::string>();
}

}  // namespace troupe
