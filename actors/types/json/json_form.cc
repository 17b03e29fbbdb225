#include "actors/types/json/json_form.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "actors/types/json/protobuf_json.h"
#include "actors/types/stored_form.h"

namespace troupe::codec {
namespace {

bool has_distinct_names(const schema::type& t) {
  return std::ranges::all_of(t.parts, [&](const auto& p) {
    return !p.name.empty() && std::ranges::count(t.parts, p.name, &schema::part::name) == 1;
  });
}

bool has_simple_keys(const schema& all, const schema::type& t) {
  const auto& element = type_of_part(all, t, 0);
  if (t.detail != "map" || element.parts.size() != 2) return false;
  const auto& key = type_of_part(all, element, 0);
  if (key.what > schema::kind::text) return false;
  const auto form = form_of(all, key);
  return form == json_form::text || form == json_form::date || form == json_form::integer;
}

bool is_scalar(const schema& all, const schema::type& t) {
  const auto form = form_of(all, t);
  return form <= json_form::text || form == json_form::time;
}

}  // namespace

query_form query_form_of(const schema& all, const schema::type& t) {
  const auto form = form_of(all, t);
  if (is_scalar(all, form == json_form::optional ? type_of_part(all, t, 1) : t))
    return query_form::plain;
  return form == json_form::sequence && is_scalar(all, type_of_part(all, t, 0))
             ? query_form::repeated
             : query_form::json;
}

json_form form_of(const schema& all, const schema::type& t, bool is_export) {
  using kind = schema::kind;
  switch (t.what) {
    case kind::boolean:
      return json_form::boolean;
    case kind::character:
    case kind::unsigned_number:
    case kind::signed_number:
      return t.is_date() ? json_form::date : json_form::integer;
    case kind::real:
      return json_form::real;
    case kind::text:
      if (t.detail == document_detail) return json_form::document;
      return find_protobuf(t.detail) != nullptr ? json_form::protobuf : json_form::text;
    case kind::structure:
      if (!t.detail.empty() && t.parts.size() == 1) return json_form::time;
      return has_distinct_names(t) ? json_form::object : json_form::tuple;
    case kind::variant:
      if (!all.is_optional(t)) return json_form::variant;
      // In an optional of an optional, null would have two meanings. So it would for a document,
      // which callers accept and an import must not.
      return all.is_optional(type_of_part(all, t, 1)) ||
                     (is_export && type_of_part(all, t, 1).detail == document_detail)
                 ? json_form::variant
                 : json_form::optional;
    case kind::array:
    case kind::container:
      break;
  }
  if (t.is_bytes()) return json_form::bytes;
  return has_simple_keys(all, t) ? json_form::map : json_form::sequence;
}

std::string name_of_alternative(const schema::type& variant, size_t index) {
  auto name = without_namespace(variant.parts[index].name);
  for (size_t earlier = 0; earlier < index; ++earlier)
    if (without_namespace(variant.parts[earlier].name) == name) name.clear();
  return name.empty() ? std::to_string(index) : name;
}

std::optional<size_t> alternative_named(const schema::type& variant, std::string_view name) {
  for (size_t i = 0; i < variant.parts.size(); ++i)
    if (name_of_alternative(variant, i) == name) return i;
  for (size_t i = 0; i < variant.parts.size(); ++i)
    if (std::ranges::count(variant.parts[i].declared.former_names, name, without_namespace) != 0)
      return i;
  return std::nullopt;
}

const schema::part* field_named(const schema::type& object, std::string_view name) {
  auto field = std::ranges::find(object.parts, name, &schema::part::name);
  if (field == object.parts.end())
    field = std::ranges::find_if(object.parts, [&](const auto& p) { return p.has_name(name); });
  return field != object.parts.end() ? &*field : nullptr;
}

std::optional<int64_t> enumerator_named(const schema::type& t, std::string_view name) {
  for (const auto& [value, current] : t.names)
    if (current == name) return value;
  const auto former = t.former_names.find(std::string(name));
  return former != t.former_names.end() ? std::optional(former->second) : std::nullopt;
}

std::optional<wide_integer> whole_number(std::string_view decimal, int shift) {
  constexpr int max_digits = 30;
  const bool is_negative = decimal.starts_with('-');
  if (is_negative) decimal.remove_prefix(1);
  int32_t exponent = 0;
  const auto e = decimal.find_first_of("eE");
  if (e != std::string_view::npos &&
      !absl::SimpleAtoi(std::string(decimal.substr(e + 1)), &exponent))
    return std::nullopt;
  std::string digits(decimal.substr(0, e));
  const auto point = std::min(digits.find_first_of(".,"), digits.size());
  digits.erase(point, 1);
  if (digits.empty() || !std::ranges::all_of(digits, absl::ascii_isdigit)) return std::nullopt;
  digits.erase(digits.find_last_not_of('0') + 1);
  if (digits.empty()) return 0;
  const auto zeros = static_cast<int64_t>(point) + exponent + shift - std::ssize(digits);
  digits.erase(0, digits.find_first_not_of('0'));
  if (zeros < 0 || std::ssize(digits) + zeros > max_digits) return std::nullopt;
  wide_integer n = 0;
  for (const char digit : digits.append(zeros, '0')) n = 10 * n + (digit - '0');
  return is_negative ? -n : n;
}

nlohmann::json json_of_whole_number(wide_integer n) {
  if (n < INT64_MIN || n > UINT64_MAX) return nullptr;
  if (n < 0) return static_cast<int64_t>(n);
  return static_cast<uint64_t>(n);
}

}  // namespace troupe::codec
