#include "actors/types/json/json_parser.h"

#include <simdjson.h>

#include <algorithm>

#include <nlohmann/json.hpp>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace troupe::codec {
namespace {

namespace ondemand = simdjson::ondemand;

constexpr std::string_view json_spaces = " \t\r\n";

// simdjson does not say where or why a text is wrong, so nlohmann's parser reads it again. The
// functions are those of nlohmann::json_sax.
struct syntax_checker {
  static bool null() { return true; }
  static bool boolean(bool /*value*/) { return true; }
  static bool number_integer(int64_t /*value*/) { return true; }
  static bool number_unsigned(uint64_t /*value*/) { return true; }
  static bool number_float(double /*value*/, const std::string& /*text*/) { return true; }
  static bool string(const std::string& /*value*/) { return true; }
  static bool binary(const nlohmann::json::binary_t& /*value*/) { return true; }
  static bool start_object(size_t /*size*/) { return true; }
  static bool start_array(size_t /*size*/) { return true; }
  static bool end_object() { return true; }
  static bool end_array() { return true; }
  bool key(const std::string& name) {
    last_key = name;
    return true;
  }
  bool parse_error(size_t /*at*/, const std::string& /*token*/, const std::exception& e) {
    constexpr size_t max_shown = 300;
    const std::string what = e.what();
    absl::StrAppend(&why, last_key.empty() ? "" : " at or after ", printable_name(last_key), ":",
                    what.substr(what.find(']') + 1, max_shown));
    return false;
  }

  std::string last_key = {}, why = "no valid JSON";
};

std::string why_no_json(std::string_view text) {
  if (text.contains('\0')) return "the JSON has a zero byte; send it as UTF-8, not UTF-16";
  syntax_checker checker;
  nlohmann::json::sax_parse(text, &checker);
  return checker.why;
}

// Null if all names differ.
const json_value* repeated_name_in(const json_value& object) {
  constexpr size_t few = 16;
  absl::flat_hash_set<std::string_view> names;
  for (const auto& value : object) {
    const auto& name = value.name();
    if (object.size <= few ? object.find(name.text) != &value : !names.insert(name.text).second)
      return &name;
  }
  return nullptr;
}

// simdjson checks only what is read, so this reads everything. Each function returns false at the
// first mistake.
class json_indexer {
 public:
  // `padded` has the text in brackets, so that simdjson treats a lone scalar as any other.
  json_indexer(std::string_view padded, json_limits limits) : padded_(padded), limits_(limits) {}

  bool add_only_element(ondemand::document& all) {
    for (auto element : all.get_array())
      return add(element, 0) && skip_spaces(end_) == padded_.end() - 1;
    return false;
  }

  std::vector<json_value> values;
  std::string error;  // empty for a mistake in the syntax

 private:
  using kind = json_value::kind;

  bool add(simdjson::simdjson_result<ondemand::value> next, size_t depth) {
    ondemand::value value;
    if (std::move(next).get(value) != simdjson::SUCCESS) return false;
    if (++count_ > limits_.values) return fail("JSON has at most ", limits_.values, " values");
    auto token = value.raw_json_token();
    token = token.substr(0, token.find_last_not_of(json_spaces) + 1);
    end_ = token.end();
    if (token == "[" || token == "{") return add_container(value, token, depth + 1);
    if (token.starts_with('"')) return add_string(value.get_string());
    const bool is_boolean = token == "true" || token == "false";
    values.push_back({token == "null" ? kind::null
                      : is_boolean    ? kind::boolean
                                      : kind::number,
                      token});
    return !values.back().is_number() || value.get_double().error() == simdjson::SUCCESS;
  }

  bool add_string(simdjson::simdjson_result<std::string_view> content) {
    return std::move(content).get(values.emplace_back(kind::string).text) == simdjson::SUCCESS;
  }

  bool add_container(ondemand::value& value, std::string_view bracket, size_t depth) {
    if (depth > limits_.depth) return fail("JSON nests at most ", limits_.depth, " deep");
    const auto at = values.size();
    values.push_back({bracket == "[" ? kind::array : kind::object});
    if (!(bracket == "[" ? add_elements(value, at, depth) : add_members(value, at, depth)))
      return false;
    end_ = skip_spaces(end_) + 1;
    values[at].text = {bracket.begin(), end_};
    values[at].extent = values.size() - at;
    const auto* twice = values[at].is_object() ? repeated_name_in(values[at]) : nullptr;
    if (twice == nullptr) return true;
    has_path_ = true;
    return fail(".", printable_name(std::string(twice->text)), ": it is there twice");
  }

  bool add_elements(ondemand::value& array, size_t at, size_t depth) {
    for (auto element : array.get_array()) {
      if (!add(element, depth)) return failed_in("[", values[at].size, "]");
      ++values[at].size;
    }
    return true;
  }

  bool add_members(ondemand::value& object, size_t at, size_t depth) {
    for (auto member : object.get_object()) {
      if (!add_string(member.unescaped_key())) return false;
      const auto name = values.back().text;
      if (!add(member.value(), depth)) return failed_in(".", printable_name(std::string(name)));
      ++values[at].size;
    }
    return true;
  }

  const char* skip_spaces(const char* from) const {
    return std::find_if_not(std::min(from, padded_.end()), padded_.end(),
                            [](char c) { return json_spaces.contains(c); });
  }
  bool fail(const auto&... why) {
    error = absl::StrCat(why...);
    return false;
  }
  bool failed_in(const auto&... step) { return has_path_ && fail(step..., error); }

  const std::string_view padded_;
  const json_limits limits_;
  const char* end_ = nullptr;  // of the last value, or of the bracket before it
  size_t count_ = 0;
  bool has_path_ = false;  // `error` begins with one
};

}  // namespace

absl::StatusOr<parsed_json> parse_json(std::string_view text, json_limits limits) {
  struct buffers {
    std::string padded;
    ondemand::parser parser;
  };
  if (constexpr std::string_view bom = "\xef\xbb\xbf"; text.starts_with(bom))
    text.remove_prefix(bom.size());
  auto kept = std::make_shared<buffers>();
  auto& [padded, parser] = *kept;
  const auto size = text.size() + 2;
  padded.reserve(size + simdjson::SIMDJSON_PADDING);
  padded.append("[").append(text).append("]").append(simdjson::SIMDJSON_PADDING, '\0');
  if (parser.allocate(size, limits.depth + 4) != simdjson::SUCCESS)
    return absl::ResourceExhaustedError("there is no memory for so much JSON");
  json_indexer indexer({padded.data(), size}, limits);
  if (ondemand::document all;
      parser.iterate(padded.data(), size, padded.size()).get(all) == simdjson::SUCCESS &&
      indexer.add_only_element(all))
    return parsed_json{std::move(indexer.values), std::move(kept)};
  if (indexer.error.empty()) return absl::InvalidArgumentError(why_no_json(text));
  return absl::InvalidArgumentError(absl::StripPrefix(indexer.error, "."));
}

}  // namespace troupe::codec
