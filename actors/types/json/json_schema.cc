#include <algorithm>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "actors/types/codec.h"
#include "actors/types/json/json.h"
#include "actors/types/json/json_form.h"
#include "actors/types/json/protobuf_json.h"

namespace troupe::codec {
namespace {

class json_describer {
 public:
  using json = nlohmann::json;
  using type = schema::type;
  // A message may lack fields, and has no others. A result has all, and a later release may add
  // some.
  enum class role : uint8_t { message, result };

  // The schemas of structs and enums go `into` an object.
  json_describer(const schema& all, role of, json_style style, json& into)
      : all_(all), role_(of), style_(style), into_(into) {}

  // A struct or enum gets a reference, so that generated classes have the names of the C++ types.
  // Only through a struct can a type contain itself.
  json refer_to(const type& t) {
    if (t.cpp_name.empty() || (t.what < schema::kind::text && t.names.empty())) return describe(t);
    const auto name = name_of(t);
    if (into_.emplace(name, nullptr).second) into_[name] = describe(t);
    return reference_to_schema(name);
  }

  json describe(const type& t) { return with_doc(describe_form(t), t.doc); }

 private:
  json describe_form(const type& t) {
    switch (form_of(all_, t)) {
      case json_form::boolean:
        return {{"type", "boolean"}};
      case json_form::integer:
        return of_integer(t);
      case json_form::real:
        return of_real(t);
      case json_form::date:
        if (t.detail == date_detail) return {{"type", "string"}, {"format", "date"}};
        return {{"type", "string"}, {"pattern", "^[0-9]{4}-[0-9]{2}$"}};
      case json_form::bytes:
        return {{"type", "string"}, {"format", "byte"}};
      case json_form::text:
        return {{"type", "string"}};
      case json_form::document:
        return {{"description", "any JSON value"}};
      case json_form::protobuf:
        return add_protobuf_schema(*find_protobuf(t.detail), into_);
      case json_form::time:
        return of_time(t);
      case json_form::object:
        return of_object(t);
      case json_form::tuple:
        return of_tuple(t);
      case json_form::optional:
        return or_null(part(t, 1));
      case json_form::variant:
        return of_variant(t);
      case json_form::map:
        return {{"type", "object"}, {"additionalProperties", part(type_of_part(all_, t, 0), 1)}};
      case json_form::sequence:
        break;
    }
    json made{{"type", "array"}, {"items", part(t, 0)}};
    if (t.what == schema::kind::array) made["minItems"] = made["maxItems"] = t.size;
    if (t.detail == "set") made["uniqueItems"] = true;
    return made;
  }

  json part(const type& t, size_t i) { return refer_to(type_of_part(all_, t, i)); }

  // The initial values of a struct's fields, and which are required, depend on where it is used.
  std::string name_of(const type& t) const {
    const bool is_struct = t.what == schema::kind::structure;
    const bool is_input = role_ == role::message && (is_struct || t.unnamed_enumerators);
    auto name = without_namespace(t.cpp_name);
    std::ranges::replace_if(
        name, [](char c) { return !absl::ascii_isalnum(c); }, '_');
    auto identity =
        encode(std::tuple(t.cpp_name, is_struct && is_input && style_.ignores_unknown_fields,
                          is_struct && !is_input && style_.has_times_as_text));
    for (const auto& field : t.parts) append(identity, is_input ? field.initial : "");
    if (is_input) append(identity, required_fields_in(t));
    // The methods of two entities may have one name, and other parameters.
    if (is_input)
      for (const auto& field : t.parts)
        append(identity,
               std::pair(field.name + field.declared.doc, all_.of_type(field.type).bytes()));
    return absl::StrCat(name, is_input ? "_input#" : "#",
                        absl::Hex(hash_of(identity), absl::kZeroPad16));
  }

  // At any depth, by the name of the struct and the position.
  std::set<std::pair<std::string, size_t>> required_fields_in(const type& t) const {
    std::set<std::pair<std::string, size_t>> found;
    const auto reached = all_.of_type(static_cast<uint32_t>(&t - all_.types.data()));
    for (const auto& inner : reached.types)
      for (size_t i = 0; i < inner.parts.size(); ++i)
        if (inner.parts[i].declared.is_required) found.emplace(inner.cpp_name, i);
    return found;
  }

  bool is_closed() const { return role_ == role::message && !style_.ignores_unknown_fields; }

  // The bounds of 64 bits are left out, since many tools read them as doubles.
  json of_integer(const type& t) const {
    json made{{"type", "integer"}};
    const integer_range range(t);
    made["format"] = range.max <= INT32_MAX ? "int32" : range.max <= INT64_MAX ? "int64" : "uint64";
    if (t.size < 64 || !range.is_signed) made["minimum"] = range.min;
    if (t.size < 64) made["maximum"] = range.max;
    // A result may have any value that the program has stored.
    const bool has_only_enumerators = role_ == role::message && t.unnamed_enumerators;
    if (has_only_enumerators) made["enum"] = t.unnamed_enumerators.value();
    if (t.names.empty()) return made;
    json named{{"type", "string"}};
    for (const auto& [number, name] : t.names) named["enum"].push_back(name);
    if (has_only_enumerators && made["enum"].empty()) return named;
    return {{"anyOf", json::array({std::move(named), std::move(made)})}};
  }

  static json of_real(const type& t) {
    constexpr double max_float = 3.4028235e38;  // as it is printed
    json made{{"type", "number"}, {"format", text_of(t)}};
    return t.size == 64 ? made
                        : with(std::move(made), {{"minimum", -max_float}, {"maximum", max_float}});
  }

  json of_time(const type& t) {
    const time_unit unit(all_, t);
    auto count = with(part(t, 0), {{"description", "in " + unit.name()}});
    json text{{"type", "string"}, {"format", unit.is_of_date() ? "date-time" : "duration"}};
    if (role_ == role::result) {
      if (!style_.has_times_as_text || !unit.text_of(0)) return count;
      // That format allows neither a sign nor a fraction.
      if (!unit.is_of_date())
        text = {{"type", "string"}, {"pattern", "^-?PT[0-9.]+S$"}, {"description", "ISO 8601"}};
      const integer_range range(type_of_part(all_, t, 0));
      if (unit.text_of(range.min) && unit.text_of(range.max)) return text;
    }
    return {{"anyOf", json::array({text, std::move(count)})}};
  }

  json of_object(const type& t) {
    json made{{"type", "object"}};
    if (is_closed()) made["additionalProperties"] = false;
    for (size_t i = 0; i < t.parts.size(); ++i) {
      if (t.parts[i].declared.is_removed) continue;
      auto& field = made["properties"][t.parts[i].name] =
          with_doc(part(t, i), t.parts[i].declared.doc);
      if (role_ == role::result || t.parts[i].declared.is_required)
        made["required"].push_back(t.parts[i].name);
      else if (!field.contains("$ref"))
        field["description"] =
            field.value("description", "optional") + "; if missing: " + initial_of(t.parts[i]);
    }
    return made;
  }

  // It is no `default`, which a generated client would go on sending after a release has changed
  // it.
  std::string initial_of(const schema::part& field) const {
    return to_json(all_.of_type(field.type), field.initial, {.is_for_caller = true})
        .value_or("its initial value");
  }

  // OpenAPI 3.0 has no type for each position.
  json of_tuple(const type& t) {
    json made{{"type", "array"}};
    auto items = json::array();
    for (size_t i = 0; i < t.parts.size(); ++i) {
      if (auto item = part(t, i); std::count(items.begin(), items.end(), item) == 0)
        items.push_back(std::move(item));
      if (role_ == role::result || t.parts[i].declared.is_required) made["minItems"] = i + 1;
    }
    made["items"] = items.size() == 1 ? items.front() : json{{"anyOf", items}};
    if (is_closed()) made["maxItems"] = t.parts.size();
    return made;
  }

  json of_variant(const type& t) {
    json made{{"type", "object"}, {"minProperties", 1}, {"maxProperties", 1}};
    if (role_ == role::message) made["additionalProperties"] = false;
    for (size_t i = 0; i < t.parts.size(); ++i) {
      auto& one = made["properties"][name_of_alternative(t, i)] = part(t, i);
      if (!t.parts[i].name.empty() && !one.contains("$ref"))
        one["title"] = without_namespace(t.parts[i].name);
    }
    return made;
  }

  // OpenAPI 3.0 has no type for null, and `nullable` counts only beside a `type`.
  static json or_null(json of) {
    if (of.contains("type") && !of.contains("enum"))
      return with(std::move(of), {{"nullable", true}});
    const json only_null{{"type", "object"}, {"nullable", true}, {"enum", json::array({nullptr})}};
    return {{"anyOf", json::array({std::move(of), only_null})}};
  }

  // OpenAPI 3.0 ignores what stands beside a reference.
  static json with_doc(json of, const std::string& doc) {
    if (doc.empty()) return of;
    if (of.contains("$ref")) return {{"allOf", json::array({std::move(of)})}, {"description", doc}};
    of["description"] =
        of.contains("description") ? doc + " (" + of.value("description", "") + ")" : doc;
    return of;
  }

  static json with(json of, const json& more) {
    of.update(more);
    return of;
  }

  const schema& all_;
  const role role_;
  const json_style style_;
  json& into_;
};

}  // namespace

std::string json_schemas(const schema& message, const std::string& message_name,
                         const schema& result, const std::string& result_name, json_style style) {
  using role = json_describer::role;
  auto all = nlohmann::json::object();
  all[message_name] = json_describer(message, role::message, style, all).describe(message.root());
  all[result_name] = json_describer(result, role::result, style, all).refer_to(result.root());
  return all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string query_parameters(const schema& message, json_style style) {
  if (form_of(message, message.root()) != json_form::object) return "";
  auto all = nlohmann::json::object();
  auto whole =
      json_describer(message, json_describer::role::message, style, all).describe(message.root());
  auto parameters = nlohmann::json::array();
  for (const auto& field : message.root().parts) {
    if (field.declared.is_removed) continue;
    nlohmann::json made{{"name", field.name}, {"in", "query"}};
    if (field.declared.is_required) made["required"] = true;
    if (!field.declared.doc.empty()) made["description"] = field.declared.doc;
    const bool is_json = query_form_of(message, message.types[field.type]) == query_form::json;
    auto& holder = is_json ? made["content"]["application/json"] : made;
    holder["schema"] = whole["properties"][field.name];
    parameters.push_back(std::move(made));
  }
  return parameters.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace troupe::codec
