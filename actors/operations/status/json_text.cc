#include "actors/operations/status/json_text.h"

#include "absl/strings/ascii.h"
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

std::string indented_json(std::string_view text) {
  std::string out;
  size_t depth = 0;
  const auto new_line = [&] { out.append("\n").append(2 * depth, ' '); };
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (absl::ascii_isspace(c)) continue;
    const bool is_first = out.ends_with('{') || out.ends_with('['), closes = c == '}' || c == ']';
    if (closes) --depth;
    if (is_first != closes || out.ends_with(',')) new_line();
    out += c;
    if (c == '{' || c == '[') ++depth;
    if (c == ':') out += ' ';
    if (c != '"') continue;
    const auto begin = ++at;
    while (text.at(at) != '"') at += text[at] == '\\' ? 2 : 1;
    out += text.substr(begin, at - begin + 1);
  }
  return out;
}

std::string readable_text(const std::string& bytes) {
  return is_utf8(bytes) ? bytes
                        : nlohmann::json::parse(dump_with_replacements(bytes)).get<std::string>();
}

}  // namespace troupe
