#include <algorithm>
#include <map>

#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "actors/replicated/json/json.h"
#include "actors/replicated/json/json_form.h"
#include "actors/replicated/json/protobuf_json.h"

namespace troupe::codec {
namespace {

class json_describer {
 public:
  using json = nlohmann::json;
  using type = schema::type;
  // A message may lack fields, and has no others. A result has all, and a later release may add
  // some.
  enum class role : uint8_t { message, result };

  json_describer(const schema& all, std::string name, role of, json& into)
      : all_(all), name_(std::move(name)), role_(of), into_(into) {}

  void add() && { into_[name_] = describe_once(0); }

 private:
  // A type that contains itself needs a name. So does an enum, which generators would otherwise
  // name after its field.
  json describe_once(uint32_t index) {
    const auto name = index == 0 ? name_ : absl::StrCat(name_, ".", index);
    if (const auto [known, is_new] = is_recursive_.emplace(index, false); !is_new) {
      known->second = true;
      return reference_to_schema(name);
    }
    auto made = describe(all_.types[index]);
    const bool needs_name =
        is_recursive_.extract(index).mapped() || !all_.types[index].names.empty();
    if (!needs_name || index == 0) return made;
    into_[name] = std::move(made);
    return reference_to_schema(name);
  }

  json part(const type& t, size_t i) { return describe_once(t.parts[i].type); }

  json describe(const type& t) {
    switch (form_of(all_, t)) {
      case json_form::boolean:
        return {{"type", "boolean"}};
      case json_form::integer:
        return of_integer(t);
      case json_form::real:
        return {{"type", "number"}, {"format", text_of(t)}};
      case json_form::text:
        return {{"type", "string"}};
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

  // The bounds of 64 bits are left out, since many tools read them as doubles.
  static json of_integer(const type& t) {
    json made{{"type", "integer"}};
    const integer_range range(t);
    made["format"] = range.max <= INT32_MAX ? "int32" : range.max <= INT64_MAX ? "int64" : "uint64";
    if (t.size < 64 || !range.is_signed) made["minimum"] = range.min;
    if (t.size < 64) made["maximum"] = range.max;
    if (t.names.empty()) return made;
    // An enum may have values whose names are unknown.
    json named{{"type", "string"}};
    for (const auto& [number, name] : t.names) named["enum"].push_back(name);
    return {{"anyOf", json::array({std::move(named), std::move(made)})}};
  }

  json of_time(const type& t) {
    const time_unit unit(all_, t);
    auto count = with(part(t, 0), {{"description", "in " + unit.name()}});
    if (role_ == role::result) return count;
    const json text{{"type", "string"}, {"format", unit.is_of_date() ? "date-time" : "duration"}};
    return {{"anyOf", json::array({text, std::move(count)})}};
  }

  json of_object(const type& t) {
    json made{{"type", "object"}};
    if (role_ == role::message) made["additionalProperties"] = false;
    for (size_t i = 0; i < t.parts.size(); ++i) {
      auto& field = made["properties"][t.parts[i].name] = part(t, i);
      if (role_ == role::result)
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
    return to_json(all_.of_type(field.type), field.initial).value_or("its initial value");
  }

  // OpenAPI 3.0 has no type for each position.
  json of_tuple(const type& t) {
    json made{{"type", "array"}};
    for (size_t i = 0; i < t.parts.size(); ++i) made["items"]["anyOf"].push_back(part(t, i));
    if (role_ == role::message) made["maxItems"] = t.parts.size();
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
    if (of.contains("type")) return with(std::move(of), {{"nullable", true}});
    const json only_null{{"type", "object"}, {"nullable", true}, {"enum", json::array({nullptr})}};
    return {{"anyOf", json::array({std::move(of), only_null})}};
  }

  static json with(json of, const json& more) {
    of.update(more);
    return of;
  }

  const schema& all_;
  const std::string name_;
  const role role_;
  json& into_;
  std::map<uint32_t, bool> is_recursive_;  // of the types that are being described
};

}  // namespace

std::string json_schemas(const schema& message, const std::string& message_name,
                         const schema& result, const std::string& result_name) {
  auto all = nlohmann::json::object();
  json_describer(message, message_name, json_describer::role::message, all).add();
  json_describer(result, result_name, json_describer::role::result, all).add();
  return all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string query_parameters(const schema& message, const std::string& message_name) {
  if (form_of(message, message.root()) != json_form::object) return "";
  auto all = nlohmann::json::object();
  json_describer(message, message_name, json_describer::role::message, all).add();
  auto parameters = nlohmann::json::array();
  for (const auto& field : message.root().parts) {
    nlohmann::json made{{"name", field.name}, {"in", "query"}};
    const bool is_json = query_form_of(message, message.types[field.type]) == query_form::json;
    auto& holder = is_json ? made["content"]["application/json"] : made;
    holder["schema"] = all[message_name]["properties"][field.name];
    parameters.push_back(std::move(made));
  }
  return parameters.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace troupe::codec
