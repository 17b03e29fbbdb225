#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <set>
#include <span>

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
template <class Number>
std::optional<Number> integer_in(const schema::type& t, const nlohmann::json& value) {
  const auto checked = [](auto n) {
    return std::in_range<Number>(n) ? std::optional(static_cast<Number>(n)) : std::nullopt;
  };
  if (value.is_number_unsigned()) return checked(value.get<uint64_t>());
  if (value.is_number_integer()) return checked(value.get<int64_t>());
  if (!value.is_string()) return std::nullopt;
  const auto& text = value.get_ref<const std::string&>();
  if (const auto named = enumerator_named(t, text)) return checked(*named);
  Number n = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), n);
  return error == std::errc() && end == text.data() + text.size() ? checked(n) : std::nullopt;
}

// Precondition: `t` has `unnamed_enumerators`.
bool is_enumerator(const schema::type& t, const nlohmann::json& value) {
  if (value.is_string() && enumerator_named(t, value.get_ref<const std::string&>())) return true;
  const auto n = integer_in<int64_t>(t, value);
  return n && t.unnamed_enumerators.value().contains(*n);
}

std::string list_of_enumerators(const schema::type& t) {
  std::vector<std::string> all;
  for (const auto& [number, name] : t.names) all.push_back(name);
  for (const auto number : t.unnamed_enumerators.value()) all.push_back(std::to_string(number));
  return absl::StrJoin(all, ", ");
}

// Each function appends the bytes of a value, or returns false.
class json_reader {
 public:
  using json = nlohmann::json;
  using type = schema::type;

  // An export has whatever numbers the program has stored, and may be older than a required field.
  enum class source : uint8_t { caller, exported };

  json_reader(const schema& all, source from, json_style style, const json_sources& texts)
      : all_(all), source_(from), style_(style), texts_(texts) {}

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
        return value.is_boolean() ? add(value.get<bool>()) : fail("expected true or false");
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
        return add(value.is_null() ? "" : texts_.text_of(value));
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
    if (source_ == source::caller)
      if (const auto why = why_no_enumerator(descriptor, value); !why.empty()) return fail(why);
    const auto bytes = protobuf_from_json(descriptor, value.dump(), style_.ignores_unknown_fields);
    return bytes.ok() ? add(*bytes) : fail(bytes.status().message());
  }

  bool put_integer(const type& t, const json& value) {
    if (t.unnamed_enumerators && source_ == source::caller && !is_enumerator(t, value))
      return fail("expected one of ", list_of_enumerators(t));
    const integer_range range(t);
    if (!range.is_signed) {
      if (const auto n = integer_in<uint64_t>(t, value); n && *n <= range.max) return add(*n);
    } else if (const auto n = integer_in<int64_t>(t, value)) {
      if (*n >= range.min && std::cmp_less_equal(*n, range.max)) return add(*n);
    }
    std::string names;
    for (const auto& [number, name] : t.names) absl::StrAppend(&names, name, ", ");
    return fail("expected ", names, names.empty() ? "" : "or ", "an integer from ", range.min,
                " to ", range.max);
  }

  bool put_real(const type& t, const json& value) {
    if (!value.is_number() && value != "NaN" && value != "Infinity" && value != "-Infinity")
      return fail("expected a number");
    const auto n = value.is_number() ? value.get<double>() : std::stod(value.get<std::string>());
    if (t.size == 64) return add(n);
    const auto narrow = static_cast<float>(n);
    return std::isinf(narrow) == std::isinf(n) ? add(narrow) : fail("it is too large for a float");
  }

  bool put_time(const type& t, const json& value) {
    const auto& unit = forms_.unit_of(t);
    const auto& count_type = type_of_part(all_, t, 0);
    const auto* text = value.get_ptr<const std::string*>();
    if (const auto count = text != nullptr ? unit.count_of(*text) : json(); !count.is_null())
      return put(count_type, count) || fail("it is beyond the range of the field");
    const auto* other_form = unit.is_of_date()
                                 ? "a date such as \"2030-01-31T12:00:00Z\""
                                 : "a duration such as \"P1DT2H30M\", without months or years";
    if (!put(count_type, value))
      return fail(error_, ", in ", unit.name(), "; or the same as ", other_form);
    double count = value.is_number() ? value.get<double>() : 0;
    if (source_ == source::exported || (text != nullptr && !absl::SimpleAtod(*text, &count)))
      return true;
    const auto likelier = unit.likelier_unit(count);
    return !likelier || fail("it looks like ", std::string(*likelier), ", but the field counts ",
                             unit.name(), "; send ", other_form);
  }

  bool put_date(const type& t, const json& value) {
    const auto* text = value.get_ptr<const std::string*>();
    const auto date =
        text != nullptr ? calendar_date_in(t, *text, source_ == source::caller) : std::nullopt;
    return date ? add(*date)
                : fail("expected a ", t.detail, " that exists, such as \"2030-01",
                       t.detail == date_detail ? "-31\"" : "\"");
  }

  // A space may have been a `+` in a query, and Abseil would skip it.
  bool put_bytes(const type& t, const json& value) {
    const auto* text = value.get_ptr<const std::string*>();
    std::string bytes;
    if (text != nullptr && text->contains(' '))
      return fail("base64 has no spaces; in a query, write + as %2B");
    if (text == nullptr ||
        (!absl::Base64Unescape(*text, &bytes) && !absl::WebSafeBase64Unescape(*text, &bytes)))
      return fail("expected a string of base64");
    if (t.what == schema::kind::container)
      add(bytes.size());
    else if (bytes.size() != t.size)
      return fail("expected ", t.size, " bytes, not ", bytes.size());
    append_byte_numbers(out_, std::as_bytes(std::span(bytes)));
    return true;
  }

  bool put_text(const json& value) {
    if (value.is_string()) return add(value.get_ref<const std::string&>());
    std::string bytes;
    const bool has_bytes = value.size() == 1 && value.contains("base64") &&
                           value["base64"].is_string() &&
                           absl::Base64Unescape(value["base64"].get<std::string>(), &bytes);
    return has_bytes ? add(bytes) : fail("expected a string");
  }

  bool put_object(const type& t, const json& value) {
    if (value.is_null() && t.parts.empty()) return true;
    if (!value.is_object()) return fail("expected an object");
    for (const auto& member : value.items()) {
      if (style_.ignores_unknown_fields || field_named(t, member.key()) != nullptr) continue;
      std::string known;
      for (const auto& p : t.parts)
        if (!p.declared.is_removed)
          absl::StrAppend(&known, known.empty() ? ", only " : ", ", p.name);
      return fail("there is no such field", known) || failed_in(member.key());
    }
    return std::ranges::all_of(t.parts, [&](const auto& p) { return put_field(t, p, value); });
  }

  // A result has a field under all its names, and a caller may send that back. A removed field
  // keeps the caller's value, since a member with the old program may handle the request.
  bool put_field(const type& t, const schema::part& field, const json& object) {
    auto member = object.find(field.name);
    for (const auto& name : field.declared.former_names) {
      const auto other = object.find(name);
      if (other == object.end() || field_named(t, name) != &field) continue;
      if (member != object.end() && *member != *other)
        return fail("it is the same field as ", member.key(), ", and has another value") ||
               failed_in(name);
      member = other;
    }
    if (member == object.end()) return put_missing(field) || failed_in(field.name);
    return put(all_.types[field.type], *member) || failed_in(member.key());
  }

  bool put_missing(const schema::part& field) {
    out_ += field.initial;
    return !field.declared.is_required || source_ == source::exported || fail("it is required");
  }

  bool put_tuple(const type& t, const json& value) {
    if (!value.is_array() || (value.size() > t.parts.size() && !style_.ignores_unknown_fields))
      return fail("expected an array of up to ", t.parts.size(),
                  ", since the fields have no names");
    for (size_t i = 0; i < t.parts.size(); ++i)
      if (!(i < value.size() ? put(type_of_part(all_, t, i), value[i]) : put_missing(t.parts[i])))
        return failed_at(i);
    return true;
  }

  bool put_variant(const type& t, const json& value) {
    if (value.is_object() && value.size() == 1)
      if (const auto& name = value.begin().key(); const auto i = alternative_named(t, name))
        return (add(*i) && put(type_of_part(all_, t, *i), value[name])) || failed_in(name);
    std::string names;
    for (size_t i = 0; i < t.parts.size(); ++i)
      absl::StrAppend(&names, i == 0 ? "" : ", ", name_of_alternative(t, i));
    return fail("expected an object with one of these members: ", names);
  }

  bool put_map(const type& element, const json& value) {
    if (!value.is_object()) return fail("expected an object");
    add(value.size());
    for (const auto& member : value.items())
      if (!put(type_of_part(all_, element, 0), member.key()) ||
          !put(type_of_part(all_, element, 1), member.value()))
        return failed_in(member.key());
    return true;
  }

  bool put_sequence(const type& t, const json& value) {
    if (!value.is_array()) return fail("expected an array");
    if (t.what == schema::kind::container)
      add(value.size());
    else if (value.size() != t.size)
      return fail("expected an array of ", t.size);
    std::set<std::string> seen;
    for (size_t i = 0; i < value.size(); ++i) {
      const auto start = out_.size();
      if (!put(type_of_part(all_, t, 0), value[i])) return failed_at(i);
      if (t.detail == "set" && !seen.insert(out_.substr(start)).second)
        return fail("it is there twice") || failed_at(i);
    }
    return true;
  }

  bool add(const auto& value) {
    append(out_, value);
    return true;
  }
  bool fail(const auto&... why) {
    error_ = absl::StrCat(why...);
    return false;
  }
  // These two build the path of an error, from its end.
  bool failed_in(const std::string& member) {
    path_.insert(0, "." + printable_name(member));
    return false;
  }
  bool failed_at(size_t index) {
    path_.insert(0, absl::StrCat("[", index, "]"));
    return false;
  }

  const schema& all_;
  const source source_;
  const json_style style_;
  const json_sources& texts_;
  form_cache forms_{all_, source_ == source::exported};
  std::string out_, path_, error_;
};

// A query has no quotes, so the type decides whether "5" is a text.
nlohmann::json scalar_in_query(const schema& all, const schema::type& t, const std::string& text) {
  const auto form = form_of(all, t);
  if (form == json_form::optional) return scalar_in_query(all, type_of_part(all, t, 1), text);
  if (form == json_form::text || form == json_form::bytes) return text;
  auto value = parse_json(text).value_or(nullptr);
  if (form == json_form::boolean || value.is_number()) return value;
  return text;
}

absl::Status add_from_query(const schema& all, const std::string& name, const std::string& text,
                            nlohmann::json& object, json_sources& texts) {
  const auto wrong = [&](absl::string_view why) {
    return absl::InvalidArgumentError(absl::StrCat(printable_name(name), ": ", why));
  };
  const bool is_new = !object.contains(name);
  auto& value = object[name];
  const auto* field = field_named(all.root(), name);
  if (field == nullptr) return absl::OkStatus();  // json_reader decides
  const auto& t = all.types[field->type];
  const auto form = query_form_of(all, t);
  if (form == query_form::repeated) {
    value.push_back(scalar_in_query(all, type_of_part(all, t, 0), text));
  } else if (!is_new) {
    return wrong("it is there twice");
  } else if (form == query_form::plain) {
    value = scalar_in_query(all, t, text);
  } else if (const auto parsed = texts.parse(text, value); !parsed.ok()) {
    return wrong(parsed.message());
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::string> from_query(
    const schema& type, const std::vector<std::pair<std::string, std::string>>& fields,
    json_style style) {
  const auto form = form_of(type, type.root());
  if (form != json_form::object && !fields.empty())
    return absl::InvalidArgumentError("this message has no form for a query; send it with POST");
  auto value = form == json_form::tuple ? nlohmann::json::array() : nlohmann::json::object();
  json_sources texts;
  for (const auto& [name, text] : fields)
    TROUPE_TRY(add_from_query(type, name, text, value, texts));
  return json_reader(type, json_reader::source::caller, style, texts).read(value);
}

absl::StatusOr<std::string> from_json(const schema& type, std::string_view text, json_style style) {
  json_sources texts;
  nlohmann::json value;
  if (std::ranges::contains(type.types, std::string_view(document_detail), &schema::type::detail)) {
    TROUPE_TRY(texts.parse(text, value));
  } else {
    TROUPE_TRY_LET(value, parse_json(text));
  }
  return json_reader(type, json_reader::source::caller, style, texts).read(value);
}

absl::StatusOr<std::string> from_parsed_json(const schema& type, const nlohmann::json& value,
                                             const json_sources& sources) {
  return json_reader(type, json_reader::source::exported, {}, sources).read(value);
}

}  // namespace troupe::codec
