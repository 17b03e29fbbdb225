#include <array>
#include <bit>
#include <charconv>
#include <cmath>

#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/replicated/json/json.h"
#include "actors/replicated/json/json_form.h"
#include "actors/replicated/json/protobuf_json.h"
#include "actors/replicated/types/reader.h"
#include "proto/utf8.h"

namespace troupe::codec {
namespace {

std::string json_of_real(auto value) {
  if (std::isnan(value)) return R"("NaN")";
  if (std::isinf(value)) return value > 0 ? R"("Infinity")" : R"("-Infinity")";
  if (value == 0 && std::signbit(value)) return "-0.0";  // parsers take "-0" for an integer
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr};
}

std::string json_of_integer(const schema::type& t, uint64_t bits) {
  const bool is_signed = t.what == schema::kind::signed_number;
  const auto n = static_cast<int64_t>(is_signed ? bits >> 1 ^ -(bits & 1) : bits);
  if (t.names.contains(n)) return json_of_text(t.names.at(n));
  return is_signed ? std::to_string(n) : std::to_string(bits);
}

// Each function takes one value from the bytes, and returns its text. That keeps the order of
// fields and keys, which nlohmann::json would sort.
class json_writer {
 public:
  using type = schema::type;

  json_writer(const schema& all, std::string_view bytes) : all_(all), rest_(bytes) {}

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
    switch (const auto form = forms_.of(t)) {
      case json_form::boolean:
        return number() != 0 ? "true" : "false";
      case json_form::integer:
        return json_of_integer(t, number());
      case json_form::real:
        return t.size == 64 ? json_of_real(std::bit_cast<double>(number()))
                            : json_of_real(std::bit_cast<float>(static_cast<uint32_t>(number())));
      case json_form::text:
        return json_of_text(take_text());
      case json_form::protobuf: {
        const auto text = protobuf_to_json(*find_protobuf(t.detail), take_text());
        status_.Update(text.status());
        return text.value_or("");
      }
      case json_form::time:
        return take_part(t, 0);
      case json_form::object:
      case json_form::tuple:
        return take_fields(t, form == json_form::object);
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

  std::string take_fields(const type& t, bool has_names) {
    std::string text = has_names ? "{" : "[";
    for (size_t i = 0; i < t.parts.size(); ++i) {
      if (depth_ == 0 && rest_.empty()) rest_ = t.parts[i].initial;
      absl::StrAppend(&text, i == 0 ? "" : ",",
                      has_names ? json_of_text(t.parts[i].name) + ":" : "", take_part(t, i));
    }
    return text + (has_names ? "}" : "]");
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
  form_cache forms_{all_};
  std::string_view rest_;
  int depth_ = 0;
  absl::Status status_;
};

}  // namespace

absl::StatusOr<std::string> to_json(const schema& type, std::string_view bytes) {
  return json_writer(type, bytes).write();
}

std::string json_of_text(const std::string& bytes) {
  return is_utf8(bytes) ? nlohmann::json(bytes).dump()
                        : absl::StrCat(R"({"base64":")", absl::Base64Escape(bytes), "\"}");
}

}  // namespace troupe::codec
