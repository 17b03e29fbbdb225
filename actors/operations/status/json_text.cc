#include "actors/operations/status/json_text.h"

#include <map>

#include "absl/strings/escaping.h"
#include "proto/utf8.h"

namespace troupe {
namespace {

void add_exact_bytes(nlohmann::json& j) {
  if (!j.is_structured()) return;
  for (auto& part : j) add_exact_bytes(part);
  if (!j.is_object()) return;
  std::map<std::string, std::string> siblings;
  for (const auto& [name, value] : j.get_ref<const nlohmann::json::object_t&>())
    if (const auto* bytes = value.get_ptr<const std::string*>();
        bytes != nullptr && !is_utf8(*bytes))
      siblings[name + "_base64"] = absl::Base64Escape(*bytes);
  for (const auto& [name, text] : siblings) j[name] = text;
}

}  // namespace

std::string json_text(nlohmann::json j) {
  add_exact_bytes(j);
  return j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace troupe
