#include "actors/replicated/json/json_form.h"

#include <algorithm>

#include "actors/replicated/json/json.h"
#include "actors/replicated/json/protobuf_json.h"

namespace troupe::codec {
namespace {

bool is_like_optional(const schema& all, const schema::type& t) {
  if (t.what != schema::kind::variant || t.parts.size() != 2) return false;
  const auto& first = type_of_part(all, t, 0);
  return t.parts[0].name.empty() && first.what == schema::kind::structure && first.parts.empty();
}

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
  return form_of(all, key) == json_form::text || form_of(all, key) == json_form::integer;
}

}  // namespace

json_form form_of(const schema& all, const schema::type& t) {
  using kind = schema::kind;
  switch (t.what) {
    case kind::boolean:
      return json_form::boolean;
    case kind::character:
    case kind::unsigned_number:
    case kind::signed_number:
      return json_form::integer;
    case kind::real:
      return json_form::real;
    case kind::text:
      return find_protobuf(t.detail) != nullptr ? json_form::protobuf : json_form::text;
    case kind::structure:
      if (!t.detail.empty() && t.parts.size() == 1) return json_form::time;
      return has_distinct_names(t) ? json_form::object : json_form::tuple;
    case kind::variant:
      // In an optional of an optional, null would have two meanings.
      return is_like_optional(all, t) && !is_like_optional(all, type_of_part(all, t, 1))
                 ? json_form::optional
                 : json_form::variant;
    case kind::array:
    case kind::container:
      break;
  }
  return has_simple_keys(all, t) ? json_form::map : json_form::sequence;
}

std::string name_of_alternative(const schema::type& variant, size_t index) {
  auto name = without_namespace(variant.parts[index].name);
  for (size_t earlier = 0; earlier < index; ++earlier)
    if (without_namespace(variant.parts[earlier].name) == name) name.clear();
  return name.empty() ? std::to_string(index) : name;
}

std::string without_namespace(const std::string& name) {
  const auto last = name.rfind("::", name.find('<'));
  return last != std::string::npos ? name.substr(last + 2) : name;
}

}  // namespace troupe::codec
