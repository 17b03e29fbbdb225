#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <span>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/types/json/json.h"
#include "actors/types/json/json_form.h"
#include "actors/types/json/protobuf_json.h"
#include "actors/types/reader.h"

namespace troupe::codec {
namespace {

wide_integer integer_of(const schema::type& t, uint64_t bits) {
  if (t.what != schema::kind::signed_number) return bits;
  return static_cast<int64_t>(bits >> 1 ^ -(bits & 1));
}

// Each `take` removes one value from the bytes, and appends its text.
class json_writer {
 public:
  using type = schema::type;

  json_writer(const schema& all, std::string_view bytes, json_style style)
      : all_(all), style_(style), rest_(bytes) {}

  absl::StatusOr<std::string> write() && {
    out_.reserve(rest_.size() + rest_.size() / 2);
    take(all_.root());
    if (!rest_.empty()) fail();
    if (!status_.ok()) return status_;
    return std::move(out_);
  }

 private:
  void take_part(const type& t, size_t part) {
    if (!status_.ok() || part >= t.parts.size() || depth_ >= max_state_depth) return fail();
    ++depth_;
    take(type_of_part(all_, t, part));
    --depth_;
  }

  void take(const type& t) {
    switch (forms_.of(t)) {
      case json_form::boolean:
        return add(number() != 0 ? "true" : "false");
      case json_form::integer:
        return add_integer(t, number());
      case json_form::real:
        return t.size == 64 ? add_real(std::bit_cast<double>(number()))
                            : add_real(std::bit_cast<float>(static_cast<uint32_t>(number())));
      case json_form::date:
        return add_text(text_of_calendar_date(t, static_cast<int32_t>(integer_of(t, number()))));
      case json_form::bytes:
        return take_bytes(t.what == schema::kind::array ? t.size : size());
      case json_form::text:
        return add_text(text());
      case json_form::document: {
        const auto document = text();
        return add(document.empty() ? "null" : document);
      }
      case json_form::protobuf: {
        const auto message = protobuf_to_json(*find_protobuf(t.detail), std::string(text()));
        return message.ok() ? add(*message) : status_.Update(message.status());
      }
      case json_form::time:
        return take_time(t);
      case json_form::object:
        return take_object(t);
      case json_form::tuple:
        return add_array(t.parts.size(), [&](size_t i) { take_field(t, i); });
      case json_form::optional:
        return number() != 0 ? take_part(t, 1) : add("null");
      case json_form::variant:
        return take_variant(t, number());
      case json_form::map:
        return take_map(type_of_part(all_, t, 0));
      case json_form::sequence:
        return add_array(t.what == schema::kind::array ? t.size : size(),
                         [&](size_t /*i*/) { take_part(t, 0); });
    }
  }

  void take_bytes(uint64_t count) {
    if (count > rest_.size()) return fail();
    std::string bytes(count, '\0');
    if (!take_byte_numbers(rest_, std::as_writable_bytes(std::span(bytes)))) return fail();
    absl::StrAppend(&out_, "\"", absl::Base64Escape(bytes), "\"");
  }

  void take_time(const type& t) {
    auto bytes = rest_;
    const auto start = out_.size();
    take_part(t, 0);
    if (!style_.has_times_as_text) return;
    const auto n = integer_of(type_of_part(all_, t, 0), take_number(bytes).value_or(0));
    if (const auto time = forms_.unit_of(t).text_of(n)) {
      out_.resize(start);
      add_text(*time);
    }
  }

  void take_field(const type& t, size_t i) {
    if (depth_ == 0 && rest_.empty()) rest_ = t.parts[i].initial;
    take_part(t, i);
  }

  void take_object(const type& t) {
    // Each former name copies its value, so the text of a recursive type would grow exponentially.
    constexpr size_t max_copies = 16;
    const auto outer_copies = copies_;
    out_ += '{';
    for (size_t i = 0; i < t.parts.size(); ++i) {
      const auto& field = t.parts[i];
      const auto& former_names = field.declared.former_names;
      const bool repeats =
          style_.is_for_caller && copies_ * (1 + former_names.size()) <= max_copies;
      if (repeats) copies_ *= 1 + former_names.size();
      const auto start = out_.size();
      add_name(field.name);
      const auto value = out_.size();
      take_field(t, i);
      const auto length = out_.size() - value;
      copies_ = outer_copies;
      for (const auto& name : former_names)
        if (repeats && name != field.name && field_named(t, name) == &field) {
          add_name(name);
          out_.append(out_, value, length);
        }
      if (field.declared.is_removed) out_.resize(start);
    }
    out_ += '}';
  }

  void take_variant(const type& t, uint64_t index) {
    if (index >= t.parts.size()) return fail();
    out_ += '{';
    add_name(name_of_alternative(t, index));
    take_part(t, index);
    out_ += '}';
  }

  // No member of an object can have a name that is no UTF-8. Such a map is an array of pairs.
  void take_map(const type& element) {
    std::vector<size_t> separators{out_.size()};  // the brackets, colons and commas
    bool has_bytes = false;
    out_ += '{';
    for (auto left = size(); left > 0 && status_.ok(); --left) {
      const auto key = out_.size();
      take_part(element, 0);
      has_bytes |= out_[key] == '{';
      if (out_[key] != '{' && out_[key] != '"') out_.insert(key, "\"") += '"';
      separators.push_back(out_.size());
      out_ += ':';
      take_part(element, 1);
      separators.push_back(out_.size());
      if (left > 1) out_ += ',';
    }
    out_ += '}';
    if (has_bytes) turn_into_pairs(separators);
  }

  void turn_into_pairs(std::span<const size_t> separators) {
    std::string pairs = "[[";
    for (size_t i = 1; i < separators.size(); ++i) {
      pairs.append(out_, separators[i - 1] + 1, separators[i] - separators[i - 1] - 1);
      pairs += i + 1 == separators.size() ? "]]" : i % 2 == 0 ? "],[" : ",";
    }
    out_.replace(separators.front(), std::string::npos, pairs);
  }

  void add(std::string_view json) { out_ += json; }
  void add_text(std::string_view bytes) { append_json_of_text(out_, bytes); }
  void add_name(std::string_view name) {
    if (out_.back() != '{') out_ += ',';
    add_text(name);
    out_ += ':';
  }
  void add_number(auto n) {
    std::array<char, 32> digits{};
    add({digits.begin(), std::to_chars(digits.begin(), digits.end(), n).ptr});
  }
  void add_integer(const type& t, uint64_t bits) {
    const auto n = static_cast<int64_t>(integer_of(t, bits));
    if (t.names.contains(n)) return add_text(t.names.at(n));
    return t.what == schema::kind::signed_number ? add_number(n) : add_number(bits);
  }
  void add_real(auto n) {
    if (std::isnan(n)) return add(R"("NaN")");
    if (std::isinf(n)) return add(n > 0 ? R"("Infinity")" : R"("-Infinity")");
    if (n == 0 && std::signbit(n)) return add("-0.0");  // parsers take "-0" for an integer
    add_number(n);
  }
  void add_array(uint64_t count, auto take_element) {
    out_ += '[';
    for (size_t i = 0; i < count && status_.ok(); ++i) {
      if (i != 0) out_ += ',';
      take_element(i);
    }
    out_ += ']';
  }

  std::string_view text() {
    const auto length = size();
    return std::exchange(rest_, rest_.substr(length)).substr(0, length);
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

  void fail() {
    status_.Update(absl::DataLossError("the bytes are no value of the type, or nest too deeply"));
  }

  const schema& all_;
  const json_style style_;
  form_cache forms_{all_, !style_.is_for_caller};
  std::string_view rest_;
  std::string out_;
  int depth_ = 0;
  size_t copies_ = 1;  // how often the current value will stand in the whole text
  absl::Status status_;
};

}  // namespace

absl::StatusOr<std::string> to_json(const schema& type, std::string_view bytes, json_style style) {
  return json_writer(type, bytes, style).write();
}

}  // namespace troupe::codec
