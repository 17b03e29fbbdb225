#include "actors/operations/options/option.h"

#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "actors/operations/options/value_text.h"
#include "storage/env/home_directory.h"

namespace troupe::options {
namespace {

template <class T>
bool store(const auto& parsed, T* to) {
  if (parsed) *to = static_cast<T>(*parsed);
  return parsed.has_value();
}

bool read_value(const std::string& text, std::string* to) { return store(std::optional(text), to); }
bool read_value(const std::string& text, path_variable to) {
  return store(storage::expand_home(text), to.text);
}
bool read_value(const std::string& text, byte_count* to) { return store(parse_size(text), to); }
bool read_value(const std::string& text, uint64_t* to) { return store(parse_count(text), to); }
bool read_value(const std::string& text, uint32_t* to) {
  const auto count = parse_count(text);
  return count <= UINT32_MAX && store(count, to);
}
bool read_value(const std::string& text, bool* to) {
  return absl::SimpleAtob(normalize_switch(text), to);
}
bool read_value(const std::string& text, double* to) {
  double number = 0;
  return absl::SimpleAtod(text, &number) && store(std::optional(number), to);
}
bool read_value(const std::string& text, duration* to) {
  absl::Duration time;
  return absl::ParseDuration(normalize_duration(absl::StripAsciiWhitespace(text)), &time) &&
         store(std::optional(absl::ToChronoNanoseconds(time)), to);
}

std::string print_value(const std::string* value) { return *value; }
std::string print_value(path_variable value) { return *value.text; }
std::string print_value(const bool* value) { return *value ? "true" : "false"; }
std::string print_value(const byte_count* value) { return text_of_size(*value); }
std::string print_value(const duration* value) {
  const auto text = absl::FormatDuration(absl::FromChrono(*value));
  return text.ends_with('m') ? text + "in" : text;  // CAF takes only "min"
}
std::string print_value(const auto* number) { return absl::StrCat(*number); }

}  // namespace

bool option::set(const std::string& text) const {
  return std::visit([&](auto to) { return read_value(text, to); }, variable);
}

std::string option::value_as_text() const {
  return std::visit([](auto from) { return print_value(from); }, variable);
}

const char* option::kind_of_value() const {
  constexpr const char* kinds[] = {"a text",
                                   "a path where $HOME is not set",
                                   "true or false",
                                   "a whole number",
                                   "a whole number",
                                   "a number",
                                   "a size such as 64MiB or 4096",
                                   "a duration such as 5s or 150ms"};
  static_assert(std::size(kinds) == std::variant_size_v<decltype(variable)>);
  return kinds[variable.index()];
}

std::string option::name_in_programs() const {
  return caf_name.empty() ? absl::StrReplaceAll(name, {{"_", "-"}}) : caf_name;
}

}  // namespace troupe::options
