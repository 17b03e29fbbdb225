#include "actors/prometheus/exposition.h"

#include <array>
#include <charconv>

namespace troupe {
namespace {

// The shortest text that is this number.
template <class Number>
std::string text_of(Number n) {
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), n).ptr};
}

void append_escaped(std::string_view text, bool is_quoted, std::string& to) {
  for (const char c : text) {
    if (c == '\\' || c == '\n' || (is_quoted && c == '"')) to += '\\';
    to += c == '\n' ? 'n' : c;
  }
}

}  // namespace

void exposition::begin(std::string_view name, std::string_view type, std::string_view help) {
  name_ = name;
  text_.append("# HELP ").append(name).append(" ");
  append_escaped(help, /*is_quoted=*/false, text_);
  text_.append("\n# TYPE ").append(name).append(" ").append(type).append("\n");
}

void exposition::gauge(std::string_view name, std::string_view help, uint64_t value) {
  gauge(name, help);
  add(value);
}

void exposition::counter(std::string_view name, std::string_view help, uint64_t value) {
  counter(name, help);
  add(value);
}

void exposition::add_line(std::string_view suffix, labels of, std::string_view bound,
                          const std::string& value) {
  text_.append(name_).append(suffix);
  char before = '{';
  const auto add_label = [&](std::string_view name, std::string_view is) {
    text_.append(1, std::exchange(before, ',')).append(name).append("=\"");
    append_escaped(is, /*is_quoted=*/true, text_);
    text_ += '"';
  };
  for (const auto& [name, is] : of) add_label(name, is);
  if (!bound.empty()) add_label("le", bound);
  if (before == ',') text_ += '}';
  text_.append(" ").append(value).append("\n");
}

void exposition::add(uint64_t value, labels of) { add_line({}, of, {}, text_of(value)); }

void exposition::add_real(double value, labels of) { add_line({}, of, {}, text_of(value)); }

void exposition::add_seconds(duration value, labels of) {
  add_real(std::chrono::duration<double>(value).count(), of);
}

void exposition::add(const troupe::histogram& h, double per_unit, labels of) {
  const auto r = h.read();
  uint64_t count = 0;
  for (size_t i = 0; i < r.counts.size(); ++i) {
    count += r.counts[i];
    const bool last = i == r.bounds.size();
    add_line("_bucket", of, last ? "+Inf" : text_of(static_cast<double>(r.bounds[i]) / per_unit),
             text_of(count));
  }
  add_line("_sum", of, {}, text_of(static_cast<double>(r.sum) / per_unit));
  add_line("_count", of, {}, text_of(count));
}

}  // namespace troupe
