#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <set>
#include <span>

#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "actors/types/codec.h"
#include "actors/types/json/json.h"
#include "actors/types/json/json_form.h"
#include "actors/types/json/json_parser.h"
#include "actors/types/json/protobuf_json.h"
#include "storage/try.h"

namespace troupe::codec {
namespace {

// Initial values can make a short text a large value.
constexpr size_t max_bytes_from_json = 4 << 20;

// Languages without 64-bit numbers send them as text, and so are the keys of a map.
std::optional<wide_integer> integer_in(const schema::type& t, const json_value& value) {
  if (!value.is_string()) return value.whole();
  if (const auto named = enumerator_named(t, value.text)) return *named;
  const auto parse = [text = value.text](auto n) -> std::optional<wide_integer> {
    if (std::from_chars(text.begin(), text.end(), n) == std::from_chars_result{text.end()})
      return n;
    return std::nullopt;
  };
  return value.text.starts_with('-') ? parse(int64_t{0}) : parse(uint64_t{0});
}

// Precondition: `t` has `unnamed_enumerators`.
bool is_enumerator(const schema::type& t, const json_value& value) {
  if (value.is_string() && enumerator_named(t, value.text)) return true;
  const auto n = integer_in(t, value);
  return n && *n >= INT64_MIN && *n <= INT64_MAX &&
         t.unnamed_enumerators.value().contains(static_cast<int64_t>(*n));
}

absl::string_view for_abseil(std::string_view text) { return {text.data(), text.size()}; }

std::string list_of_enumerators(const schema::type& t) {
  std::vector<std::string> all;
  for (const auto& [number, name] : t.names) all.push_back(name);
  for (const auto number : t.unnamed_enumerators.value()) all.push_back(std::to_string(number));
  return absl::StrJoin(all, ", ");
}

// Each function appends the bytes of a value, or returns false.
class json_reader {
 public:
  using json = json_value;
  using type = schema::type;

  // An export has whatever numbers the program has stored, and may be older than a required field.
  enum class source : uint8_t { caller, exported };

  json_reader(const schema& all, source from, json_style style)
      : all_(all), source_(from), style_(style) {}

  absl::StatusOr<std::string> read(const json& value) && {
    const bool ok = put(all_.root(), value);
    if (out_.size() > max_bytes_from_json)
      return absl::ResourceExhaustedError("with its initial values, the value has more than 4 MiB");
    if (ok) return std::move(out_);
    return absl::InvalidArgumentError(
        absl::StrCat(absl::StripPrefix(path_, "."), path_.empty() ? "" : ": ", error_));
  }

 private:
  bool put(const type& t, const json& value) {
    if (out_.size() > max_bytes_from_json) return false;
    // Go writes an empty list or map as null.
    if (value.is_null() && t.what == schema::kind::container) return add(size_t{0});
    switch (forms_.of(t)) {
      case json_form::boolean:
        return value.is_boolean() ? add(value.text == "true") : fail("expected true or false");
      case json_form::integer:
        return put_integer(t, value);
      case json_form::real:
        return put_real(t, value);
      case json_form::date:
        return put_date(t, value);
      case json_form::bytes:
        if (!value.is_array()) return put_bytes(t, value);
        break;
      case json_form::text:
        return put_text(value);
      case json_form::document:
        return add_text(value.is_null() ? "" : value.on_one_line());
      case json_form::protobuf:
        return put_protobuf(t, value);
      case json_form::time:
        return put_time(t, value);
      case json_form::object:
        return put_object(t, value);
      case json_form::tuple:
        return put_tuple(t, value);
      case json_form::optional:
        return add(!value.is_null()) && (value.is_null() || put(type_of_part(all_, t, 1), value));
      case json_form::variant:
        return put_variant(t, value);
      case json_form::map:
        if (!value.is_array()) return put_map(type_of_part(all_, t, 0), value);
        break;
      case json_form::sequence:
        break;
    }
    return put_sequence(t, value);
  }

  bool put_protobuf(const type& t, const json& value) {
    const auto& descriptor = *find_protobuf(t.detail);
    const auto tree = value.tree();
    if (source_ == source::caller)
      if (const auto why = why_no_enumerator(descriptor, tree); !why.empty()) return fail(why);
    const auto bytes = protobuf_from_json(descriptor, tree.dump(), style_.ignores_unknown_fields);
    return bytes.ok() ? add(*bytes) : fail(bytes.status().message());
  }

  bool put_integer(const type& t, const json& value) {
    if (t.unnamed_enumerators && source_ == source::caller && !is_enumerator(t, value))
      return fail("expected one of ", list_of_enumerators(t));
    const integer_range range(t);
    if (const auto n = integer_in(t, value); n && *n >= range.min && *n <= range.max)
      return range.is_signed ? add(static_cast<int64_t>(*n)) : add(static_cast<uint64_t>(*n));
    std::string names;
    for (const auto& [number, name] : t.names) absl::StrAppend(&names, name, ", ");
    return fail("expected ", names, names.empty() ? "" : "or ", "an integer from ", range.min,
                " to ", range.max);
  }

  bool put_real(const type& t, const json& value) {
    const auto text = value.text;
    if (!value.is_number() && text != "NaN" && text != "Infinity" && text != "-Infinity")
      return fail("expected a number");
    const auto n = value.is_number() ? value.real() : std::stod(std::string(text));
    if (t.size == 64) return add(n);
    const auto narrow = static_cast<float>(n);
    return std::isinf(narrow) == std::isinf(n) ? add(narrow) : fail("it is too large for a float");
  }

  bool put_time(const type& t, const json& value) {
    const auto& unit = forms_.unit_of(t);
    const auto& count_type = type_of_part(all_, t, 0);
    if (value.is_string())
      if (const auto count = unit.count_of(std::string(value.text)); !count.is_null())
        return put(count_type, {json::kind::number, count.dump()}) ||
               fail("it is beyond the range of the field");
    const auto* other_form = unit.is_of_date()
                                 ? "a date such as \"2030-01-31T12:00:00Z\""
                                 : "a duration such as \"P1DT2H30M\", without months or years";
    if (!put(count_type, value))
      return fail(error_, ", in ", unit.name(), "; or the same as ", other_form);
    double count = 0;
    if (source_ == source::exported || !absl::SimpleAtod(for_abseil(value.text), &count))
      return true;
    const auto likelier = unit.likelier_unit(count);
    return !likelier || fail("it looks like ", std::string(*likelier), ", but the field counts ",
                             unit.name(), "; send ", other_form);
  }

  bool put_date(const type& t, const json& value) {
    const auto date = value.is_string()
                          ? calendar_date_in(t, std::string(value.text), source_ == source::caller)
                          : std::nullopt;
    return date ? add(*date)
                : fail("expected a ", t.detail, " that exists, such as \"2030-01",
                       t.detail == date_detail ? "-31\"" : "\"");
  }

  // A space may have been a `+` in a query, and Abseil would skip it.
  bool put_bytes(const type& t, const json& value) {
    const auto text = for_abseil(value.text);
    std::string bytes;
    if (value.is_string() && value.text.contains(' '))
      return fail("base64 has no spaces; in a query, write + as %2B");
    if (!value.is_string() ||
        (!absl::Base64Unescape(text, &bytes) && !absl::WebSafeBase64Unescape(text, &bytes)))
      return fail("expected a string of base64");
    if (t.what == schema::kind::container)
      add(bytes.size());
    else if (bytes.size() != t.size)
      return fail("expected ", t.size, " bytes, not ", bytes.size());
    append_byte_numbers(out_, std::as_bytes(std::span(bytes)));
    return true;
  }

  bool put_text(const json& value) {
    if (value.is_string()) return add_text(value.text);
    std::string bytes;
    const bool has_bytes = value.size == 1 && value["base64"].is_string() &&
                           absl::Base64Unescape(for_abseil(value["base64"].text), &bytes);
    return has_bytes ? add(bytes) : fail("expected a string");
  }

  bool put_object(const type& t, const json& value) {
    if (value.is_null() && t.parts.empty()) return true;
    if (!value.is_object()) return fail("expected an object");
    for (const auto& member : value) {
      if (style_.ignores_unknown_fields || field_named(t, member.name().text) != nullptr) continue;
      std::string known;
      for (const auto& p : t.parts)
        if (!p.declared.is_removed)
          absl::StrAppend(&known, known.empty() ? ", only " : ", ", p.name);
      return fail("there is no such field", known) || failed_in(member.name().text);
    }
    return std::ranges::all_of(t.parts, [&](const auto& p) { return put_field(t, p, value); });
  }

  // A result has a field under all its names, and a caller may send that back. A removed field
  // keeps the caller's value, since a member with the old program may handle the request.
  bool put_field(const type& t, const schema::part& field, const json& object) {
    const auto* member = object.find(field.name);
    for (const auto& name : field.declared.former_names) {
      const auto* other = object.find(name);
      if (other == nullptr || field_named(t, name) != &field) continue;
      if (member != nullptr && member->tree() != other->tree())
        return fail("it is the same field as ", for_abseil(member->name().text),
                    ", and has another value") ||
               failed_in(name);
      member = other;
    }
    if (member == nullptr) return put_missing(field) || failed_in(field.name);
    return put(all_.types[field.type], *member) || failed_in(member->name().text);
  }

  bool put_missing(const schema::part& field) {
    out_ += field.initial;
    return !field.declared.is_required || source_ == source::exported || fail("it is required");
  }

  bool put_tuple(const type& t, const json& value) {
    if (!value.is_array() || (value.size > t.parts.size() && !style_.ignores_unknown_fields))
      return fail("expected an array of up to ", t.parts.size(),
                  ", since the fields have no names");
    auto element = value.begin();
    for (size_t i = 0; i < t.parts.size(); ++i) {
      if (!(i < value.size ? put(type_of_part(all_, t, i), *element) : put_missing(t.parts[i])))
        return failed_at(i);
      if (i < value.size) ++element;
    }
    return true;
  }

  bool put_variant(const type& t, const json& value) {
    if (value.is_object() && value.size == 1)
      if (const auto& only = *value.begin(); const auto i = alternative_named(t, only.name().text))
        return (add(*i) && put(type_of_part(all_, t, *i), only)) || failed_in(only.name().text);
    std::string names;
    for (size_t i = 0; i < t.parts.size(); ++i)
      absl::StrAppend(&names, i == 0 ? "" : ", ", name_of_alternative(t, i));
    return fail("expected an object with one of these members: ", names);
  }

  bool put_map(const type& element, const json& value) {
    if (!value.is_object()) return fail("expected an object");
    add(value.size);
    // The bytes do not depend on the order in which a caller has written the members.
    std::vector<const json*> members;
    for (const auto& member : value) members.push_back(&member);
    std::ranges::sort(members, {}, [](const json* m) { return m->name().text; });
    for (const auto* member : members)
      if (!put(type_of_part(all_, element, 0), member->name()) ||
          !put(type_of_part(all_, element, 1), *member))
        return failed_in(member->name().text);
    return true;
  }

  bool put_sequence(const type& t, const json& value) {
    if (!value.is_array()) return fail("expected an array");
    if (t.what == schema::kind::container)
      add(value.size);
    else if (value.size != t.size)
      return fail("expected an array of ", t.size);
    std::set<std::string> seen;
    const bool is_set = t.detail == "set";
    for (size_t i = 0; const auto& element : value) {
      const auto start = out_.size();
      if (!put(type_of_part(all_, t, 0), element)) return failed_at(i);
      if (is_set && !seen.insert(out_.substr(start)).second)
        return fail("it is there twice") || failed_at(i);
      ++i;
    }
    return true;
  }

  bool add(const auto& value) {
    append(out_, value);
    return true;
  }
  bool add_text(std::string_view bytes) {
    append_number(out_, bytes.size());
    out_ += bytes;
    return true;
  }
  bool fail(const auto&... why) {
    error_ = absl::StrCat(why...);
    return false;
  }
  // These two build the path of an error, from its end.
  bool failed_in(std::string_view member) {
    path_.insert(0, "." + printable_name(std::string(member)));
    return false;
  }
  bool failed_at(size_t index) {
    path_.insert(0, absl::StrCat("[", index, "]"));
    return false;
  }

  const schema& all_;
  const source source_;
  const json_style style_;
  form_cache forms_{all_, source_ == source::exported};
  std::string out_, path_, error_;
};

}  // namespace

absl::StatusOr<std::string> from_json(const schema& type, std::string_view text, json_style style) {
  TROUPE_TRY_LET(const auto parsed, parse_json(text));
  return from_callers_json(type, parsed.root(), style);
}

absl::StatusOr<std::string> from_callers_json(const schema& type, const json_value& value,
                                              json_style style) {
  return json_reader(type, json_reader::source::caller, style).read(value);
}

absl::StatusOr<std::string> from_parsed_json(const schema& type, const json_value& value,
                                             json_style style) {
  return json_reader(type, json_reader::source::exported, style).read(value);
}

}  // namespace troupe::codec
