#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <span>

#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/operations/status/json_text.h"
#include "actors/types/json/json.h"
#include "actors/types/json/json_form.h"
#include "actors/types/json/protobuf_json.h"
#include "actors/types/reader.h"

namespace troupe::codec {
namespace {

std::string json_of_real(auto value) {
  if (std::isnan(value)) return R"("NaN")";
  if (std::isinf(value)) return value > 0 ? R"("Infinity")" : R"("-Infinity")";
  if (value == 0 && std::signbit(value)) return "-0.0";  // parsers take "-0" for an integer
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr};
}

wide_integer integer_of(const schema::type& t, uint64_t bits) {
  if (t.what != schema::kind::signed_number) return bits;
  return static_cast<int64_t>(bits >> 1 ^ -(bits & 1));
}

std::string json_of_integer(const schema::type& t, uint64_t bits) {
  const auto n = static_cast<int64_t>(integer_of(t, bits));
  if (t.names.contains(n)) return json_of_text(t.names.at(n));
  return t.what == schema::kind::signed_number ? std::to_string(n) : std::to_string(bits);
}

// Each function takes one value from the bytes, and returns its text. That keeps the order of
// fields and keys, which nlohmann::json would sort.
class json_writer {
 public:
  using type = schema::type;

  json_writer(const schema& all, std::string_view bytes, json_style style)
      : all_(all), style_(style), rest_(bytes) {}

  absl::StatusOr<std::string> write() && {
    auto text = take(all_.root());
    if (!rest_.empty()) fail();
    if (!status_.ok()) return status_;
    return text;
  }

 private:
  std::string take_part(const type& t, size_t part) {
    if (!status_.ok() || part >= t.parts.size() || depth_ >= max_state_depth) return fail();
    ++depth_;
    auto text = take(type_of_part(all_, t, part));
    --depth_;
    return text;
  }

  std::string take(const type& t) {
    switch (forms_.of(t)) {
      case json_form::boolean:
        return number() != 0 ? "true" : "false";
      case json_form::integer:
        return json_of_integer(t, number());
      case json_form::real:
        return t.size == 64 ? json_of_real(std::bit_cast<double>(number()))
                            : json_of_real(std::bit_cast<float>(static_cast<uint32_t>(number())));
      case json_form::date:
        return json_of_text(
            text_of_calendar_date(t, static_cast<int32_t>(integer_of(t, number()))));
      case json_form::bytes:
        return take_bytes(t.what == schema::kind::array ? t.size : size());
      case json_form::text:
        return json_of_text(take_text());
      case json_form::document: {
        const auto text = take_text();
        return text.empty() ? "null" : text;
      }
      case json_form::protobuf: {
        const auto text = protobuf_to_json(*find_protobuf(t.detail), take_text());
        status_.Update(text.status());
        return text.value_or("");
      }
      case json_form::time:
        return take_time(t);
      case json_form::object:
        return take_object(t);
      case json_form::tuple:
        return take_tuple(t);
      case json_form::optional:
        return number() != 0 ? take_part(t, 1) : "null";
      case json_form::variant:
        return take_variant(t, number());
      case json_form::map:
        return take_map(type_of_part(all_, t, 0));
      case json_form::sequence:
        break;
    }
    std::string text;
    for (auto left = t.what == schema::kind::array ? t.size : size(); left > 0 && status_.ok();
         --left)
      absl::StrAppend(&text, text.empty() ? "" : ",", take_part(t, 0));
    return "[" + text + "]";
  }

  std::string take_bytes(uint64_t count) {
    if (count > rest_.size()) return fail();
    std::string bytes(count, '\0');
    if (!take_byte_numbers(rest_, std::as_writable_bytes(std::span(bytes)))) return fail();
    return absl::StrCat("\"", absl::Base64Escape(bytes), "\"");
  }

  std::string take_time(const type& t) {
    auto bytes = rest_;
    auto count = take_part(t, 0);
    if (!style_.has_times_as_text) return count;
    const auto n = integer_of(type_of_part(all_, t, 0), take_number(bytes).value_or(0));
    const auto text = forms_.unit_of(t).text_of(n);
    return text ? json_of_text(*text) : count;
  }

  std::string take_field(const type& t, size_t i) {
    if (depth_ == 0 && rest_.empty()) rest_ = t.parts[i].initial;
    return take_part(t, i);
  }

  std::string take_tuple(const type& t) {
    std::string text;
    for (size_t i = 0; i < t.parts.size(); ++i)
      absl::StrAppend(&text, i == 0 ? "" : ",", take_field(t, i));
    return "[" + text + "]";
  }

  std::string take_object(const type& t) {
    // Each former name copies its value, so the text of a recursive type would grow exponentially.
    constexpr size_t max_copies = 16;
    std::string text;
    const auto outer_copies = copies_;
    for (size_t i = 0; i < t.parts.size(); ++i) {
      const auto& field = t.parts[i];
      const auto& former_names = field.declared.former_names;
      const bool repeats =
          style_.is_for_caller && copies_ * (1 + former_names.size()) <= max_copies;
      if (repeats) copies_ *= 1 + former_names.size();
      const auto value = take_field(t, i);
      copies_ = outer_copies;
      if (field.declared.is_removed) continue;
      absl::StrAppend(&text, text.empty() ? "" : ",", json_of_text(field.name), ":", value);
      for (const auto& name : former_names)
        if (repeats && name != field.name && field_named(t, name) == &field)
          absl::StrAppend(&text, ",", json_of_text(name), ":", value);
    }
    return "{" + text + "}";
  }

  std::string take_variant(const type& t, uint64_t index) {
    if (index >= t.parts.size()) return fail();
    return absl::StrCat("{", json_of_text(name_of_alternative(t, index)), ":", take_part(t, index),
                        "}");
  }

  // No member of an object can have a name that is no UTF-8. Such a map is an array of pairs.
  std::string take_map(const type& element) {
    std::vector<std::pair<std::string, std::string>> entries;
    bool has_bytes = false;
    for (auto left = size(); left > 0 && status_.ok(); --left) {
      auto key = take_part(element, 0);
      has_bytes |= key.starts_with('{');
      entries.emplace_back(std::move(key), take_part(element, 1));
    }
    const auto text = absl::StrJoin(entries, ",", [&](std::string* out, const auto& entry) {
      const auto& [key, value] = entry;
      if (has_bytes) return absl::StrAppend(out, "[", key, ",", value, "]");
      absl::StrAppend(out, key.starts_with('"') ? key : json_of_text(key), ":", value);
    });
    return has_bytes ? "[" + text + "]" : "{" + text + "}";
  }

  std::string take_text() {
    const auto length = size();
    return std::string(std::exchange(rest_, rest_.substr(length)).substr(0, length));
  }

  uint64_t number() {
    const auto n = take_number(rest_);
    if (!n) fail();
    return n.value_or(0);
  }

  // Of a text or container, whose elements have at least one byte each.
  size_t size() {
    const auto n = number();
    if (n <= rest_.size()) return n;
    fail();
    return 0;
  }

  std::string fail() {
    status_.Update(absl::DataLossError("the bytes are no value of the type, or nest too deeply"));
    return "";
  }

  const schema& all_;
  const json_style style_;
  form_cache forms_{all_, !style_.is_for_caller};
  std::string_view rest_;
  int depth_ = 0;
  size_t copies_ = 1;  // how often the current value will stand in the whole text
  absl::Status status_;
};

}  // namespace

absl::StatusOr<std::string> to_json(const schema& type, std::string_view bytes, json_style style) {
  return json_writer(type, bytes, style).write();
}

std::string json_of_text(const std::string& bytes) { return json_of_bytes(bytes).dump(); }

}  // namespace troupe::codec
