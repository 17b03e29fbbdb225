// What a change of a type breaks for the callers that know it as JSON.
#include <algorithm>
#include <set>

#include "absl/strings/substitute.h"
#include "actors/types/advice.h"
#include "actors/types/json/json.h"
#include "actors/types/json/json_form.h"

namespace troupe::codec {
namespace {

class break_finder {
 public:
  using type = schema::type;

  break_finder(const schema& before, const schema& now, bool is_result)
      : before_(before), now_(now), is_result_(is_result) {}

  std::vector<std::string> find() && {
    for (const auto& [before, now, field] : counterparts_in(before_, now_))
      compare(before, now, field.empty() ? "the value" : "`" + field + "`");
    return {found_.begin(), found_.end()};
  }

 private:
  void compare(const type& before, const type& now, const std::string& place) {
    const auto form = form_of(now_, now);
    if (form != form_of(before_, before)) {
      if (form == json_form::object)
        add("$0 is an object, and no longer an array", place);
      else if (form == json_form::tuple)
        add("$0 is an array, and no longer an object", place);
      else
        add("$0 has another form", place);
      return;
    }
    if (form == json_form::object) compare_fields(before, now);
    if (form == json_form::variant) compare_alternatives(before, now);
    if (!is_result_ && now.what == schema::kind::structure) compare_missing_fields(before, now);
    if (is_result_ && now.what < schema::kind::text && now.size > before.size)
      add("$0 is $1, and no longer $2", place, text_of(now), text_of(before));
    compare_enumerators(before, now);
    if (!is_result_) compare_numbers_of_enums(before, now, place);
  }

  void compare_fields(const type& before, const type& now) {
    for (const auto& field : before.parts) {
      if (is_result_ && field.declared.is_removed) continue;
      auto names = field.declared.former_names;
      names.push_back(field.name);
      for (const auto& name : names)
        if (const auto* same = field_named(now, name);
            same == nullptr || (is_result_ && same->declared.is_removed))
          add("the field `$0` is gone", printable_name(name));
    }
  }

  void compare_missing_fields(const type& before, const type& now) {
    for (size_t i = 0; i < now.parts.size(); ++i) {
      const auto& field = now.parts[i];
      const auto* earlier = i < before.parts.size() ? &before.parts[i] : nullptr;
      if (earlier != nullptr && earlier->declared.is_required) continue;
      if (field.declared.is_required && earlier == nullptr)
        add("$0 is new and required. If callers may leave it out, $1", label_of(now, i),
            advice::in_style(now.is_reflected).optional_field);
      else if (field.declared.is_required)
        add("$0 is required", label_of(now, i));
      else if (earlier != nullptr && has_other_initial_value(*earlier, field))
        add("$0 has another value if it is missing", label_of(now, i));
    }
  }

  // The fields of a struct are compared by themselves.
  bool has_other_initial_value(const schema::part& before, const schema::part& now) const {
    const auto text = [](const schema& all, const schema::part& field) {
      auto plain = all.of_type(field.type);
      plain.types.front().names.clear();
      return to_json(plain, field.initial).value_or("");
    };
    const auto form = form_of(now_, now_.types[now.type]);
    return before.initial != now.initial && form != json_form::object && form != json_form::tuple &&
           text(before_, before) != text(now_, now);
  }

  void compare_alternatives(const type& before, const type& now) {
    for (size_t i = 0; i < now.parts.size(); ++i) {
      const auto name = name_of_alternative(now, i);
      const auto old_name = i < before.parts.size() ? name_of_alternative(before, i) : "";
      if (is_result_ && name != old_name) add("it may have the alternative `$0`", name);
    }
    for (size_t i = 0; i < before.parts.size() && !is_result_; ++i) {
      auto names = before.parts[i].declared.former_names;
      names.push_back(name_of_alternative(before, i));
      for (const auto& name : names)
        if (alternative_named(now, without_namespace(name)) != i)
          add("the alternative `$0` is gone", printable_name(name));
    }
  }

  void compare_enumerators(const type& before, const type& now) {
    if (is_result_) {
      for (const auto& [value, name] : now.names)
        if (!before.names.contains(value) || before.names.at(value) != name)
          add("it may have the enumerator `$0`", name);
      return;
    }
    auto names = before.former_names;
    for (const auto& [value, name] : before.names) names[name] = value;
    for (const auto& [name, value] : names)
      if (enumerator_named(now, name) != value)
        add("the enumerator `$0` is gone", printable_name(name));
  }

  void compare_numbers_of_enums(const type& before, const type& now, const std::string& place) {
    if (!now.unnamed_enumerators) return;
    if (!before.unnamed_enumerators) return add("$0 takes only its enumerators", place);
    for (const auto number : *before.unnamed_enumerators)
      if (!now.unnamed_enumerators->contains(number)) add("$0 no longer takes $1", place, number);
  }

  void add(absl::string_view format, const auto&... values) {
    found_.insert(absl::Substitute(format, values...));
  }

  const schema &before_, &now_;
  const bool is_result_;
  std::set<std::string> found_;
};

}  // namespace

std::vector<std::string> breaks_in_request(const schema& before, const schema& now) {
  return break_finder(before, now, /*is_result=*/false).find();
}

std::vector<std::string> breaks_in_result(const schema& before, const schema& now) {
  return break_finder(before, now, /*is_result=*/true).find();
}

}  // namespace troupe::codec
