// Turns the query of a URL into JSON, and reads that.
#include <map>

#include "absl/strings/str_cat.h"
#include "actors/types/json/json.h"
#include "actors/types/json/json_form.h"
#include "actors/types/json/json_parser.h"
#include "proto/utf8.h"
#include "storage/try.h"

namespace troupe::codec {
namespace {

// A query has no quotes, so the type decides whether "5" is a text.
std::string scalar_in_query(const schema& all, const schema::type& t, const std::string& text) {
  const auto form = form_of(all, t);
  if (form == json_form::optional) return scalar_in_query(all, type_of_part(all, t, 1), text);
  if (form == json_form::boolean && (text == "true" || text == "false")) return text;
  const bool takes_number =
      form == json_form::integer || form == json_form::real || form == json_form::time;
  if (takes_number && text.find_first_not_of(" +-.0123456789eE") == std::string::npos)
    if (const auto parsed = parse_json(text); parsed.ok()) return parsed->root().on_one_line();
  return json_of_text(text);
}

// `value` is empty for a name that was not there before.
absl::Status add_from_query(const schema& all, const schema::type& t, const std::string& text,
                            std::string& value) {
  const auto form = query_form_of(all, t);
  if (form == query_form::repeated) {
    if (!value.empty()) value.back() = ',';
    absl::StrAppend(&value, value.empty() ? "[" : "",
                    scalar_in_query(all, type_of_part(all, t, 0), text), "]");
  } else if (!value.empty()) {
    return absl::InvalidArgumentError("it is there twice");
  } else if (form == query_form::plain) {
    value = scalar_in_query(all, t, text);
  } else {
    TROUPE_TRY_LET(const auto parsed, parse_json(text));
    value = parsed.root().on_one_line();
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::string> from_query(
    const schema& type, const std::vector<std::pair<std::string, std::string>>& fields,
    json_style style) {
  using kind = json_value::kind;
  const auto form = form_of(type, type.root());
  if (fields.empty())
    return from_callers_json(
        type,
        form == json_form::tuple ? json_value{kind::array, "[]"} : json_value{kind::object, "{}"},
        style);
  if (form != json_form::object)
    return absl::InvalidArgumentError("this message has no form for a query; send it with POST");
  std::map<std::string, std::string> values;
  for (const auto& [name, text] : fields) {
    const auto* field = field_named(type.root(), name);
    if (field == nullptr) {
      // The reader refuses it. A name in JSON must be UTF-8.
      if (!style.ignores_unknown_fields) values[is_utf8(name) ? name : "\uFFFD"] = "null";
    } else if (const auto added = add_from_query(type, type.types[field->type], text, values[name]);
               !added.ok()) {
      return absl::InvalidArgumentError(absl::StrCat(printable_name(name), ": ", added.message()));
    }
  }
  std::string object;
  for (const auto& [name, value] : values)
    absl::StrAppend(&object, object.empty() ? "{" : ",", json_of_text(name), ":", value);
  return from_json(type, object.empty() ? "{}" : object + "}", style);
}

}  // namespace troupe::codec
