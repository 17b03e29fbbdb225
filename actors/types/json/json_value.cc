#include "actors/types/json/json_value.h"

#include <charconv>

#include <nlohmann/json.hpp>

#include "actors/types/json/json.h"
#include "actors/types/json/json_form.h"

namespace troupe::codec {

const json_value* json_value::find(std::string_view member) const {
  if (is_object())
    for (const auto& value : *this)
      if (value.name().text == member) return &value;
  return nullptr;
}

const json_value& json_value::operator[](std::string_view member) const {
  static constexpr json_value missing;
  const auto* found = find(member);
  return found != nullptr ? *found : missing;
}

std::optional<wide_integer> json_value::whole() const {
  if (!is_number()) return std::nullopt;
  int64_t n = 0;
  if (std::from_chars(text.begin(), text.end(), n) == std::from_chars_result{text.end()}) return n;
  const auto exact = whole_number(text);
  return exact == 0 && text.starts_with('-') ? std::nullopt : exact;
}

// The parser has refused what is too large, so only a number near zero is out of range.
double json_value::real() const {
  if (text == "-0") return 0;  // an integer has no sign of zero
  double n = text.starts_with('-') ? -0.0 : 0.0;
  std::from_chars(text.begin(), text.end(), n);
  return n;
}

// Within a string, JSON has no line break.
std::string json_value::on_one_line() const {
  if (is_string()) return json_of_text(text);
  std::string line(text);
  if (text.contains('\n') || text.contains('\r'))
    std::erase_if(line, [](char c) { return c == '\n' || c == '\r'; });
  return line;
}

nlohmann::json json_value::tree() const {
  if (is_null()) return nullptr;
  if (is_boolean()) return text == "true";
  if (is_string()) return text;
  if (is_number()) {
    const auto n = whole();
    const auto integer = n ? json_of_whole_number(*n) : nlohmann::json();
    return integer.is_null() ? nlohmann::json(real()) : integer;
  }
  auto all = is_array() ? nlohmann::json::array() : nlohmann::json::object();
  for (const auto& value : *this)
    (is_array() ? all.emplace_back() : all[std::string(value.name().text)]) = value.tree();
  return all;
}

}  // namespace troupe::codec
