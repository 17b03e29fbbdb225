#include "actors/types/json/json_parser.h"

#include <cmath>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/types/json/json_form.h"
#include "actors/types/schema.h"

namespace troupe::codec {
namespace {

// Its functions are those of nlohmann::json_sax.
class json_builder {
 public:
  using json = nlohmann::json;

  json_builder(json& into, json_limits limits) : limits_(limits), next_(&into) {}
  const std::string& error() const { return error_; }

  bool null() { return add(nullptr); }
  bool boolean(bool value) { return add(value); }
  bool number_integer(int64_t value) { return add(value); }
  bool number_unsigned(uint64_t value) { return add(value); }
  bool string(std::string& value) { return add(std::move(value)); }
  static bool binary(const json::binary_t& /*value*/) { return false; }
  bool start_object(size_t /*size*/) { return open(json::object()); }
  bool start_array(size_t /*size*/) { return open(json::array()); }
  bool end_object() { return end_array(); }
  bool end_array() {
    open_.pop_back();
    return true;
  }

  // The text decides, since the value is rounded. Its decimal point is that of the locale.
  bool number_float(double value, const std::string& text) {
    const auto n = value == 0 && std::signbit(value) ? std::nullopt : whole_number(text);
    auto whole = n ? json_of_whole_number(*n) : json();
    return whole.is_null() ? add(value) : add(std::move(whole));
  }

  bool key(const std::string& name) {
    if (open_.back()->contains(name))
      return fail(path(), printable_name(name), ": it is there twice");
    next_ = &(*open_.back())[last_key_ = name];
    return true;
  }

  bool parse_error(size_t /*at*/, const std::string& /*token*/, const json::exception& e) {
    constexpr size_t max_shown = 300;
    const std::string what = e.what();
    return fail("no valid JSON", last_key_.empty() ? "" : " at or after ",
                printable_name(last_key_), ":", what.substr(what.find(']') + 1, max_shown));
  }

 private:
  bool add(json value) {
    if (!open_.empty() && open_.back()->is_array()) next_ = &open_.back()->emplace_back();
    *next_ = std::move(value);
    return ++values_ <= limits_.values || fail("JSON has at most ", limits_.values, " values");
  }
  bool open(json empty) {
    if (!add(std::move(empty))) return false;
    open_.push_back(next_);
    return open_.size() <= limits_.depth || fail("JSON nests at most ", limits_.depth, " deep");
  }
  bool fail(const auto&... why) {
    error_ = absl::StrCat(why...);
    return false;
  }

  // Of the innermost open object, with a dot at its end.
  std::string path() const {
    std::string text;
    for (size_t i = 1; i < open_.size(); ++i)
      for (const auto& item : open_[i - 1]->items())
        if (&item.value() == open_[i])
          text += open_[i - 1]->is_array() ? "[" + item.key() + "]"
                                           : (i > 1 ? "." : "") + printable_name(item.key());
    return text.empty() ? "" : text + ".";
  }

  const json_limits limits_;
  json* next_;
  size_t values_ = 0;
  std::vector<json*> open_;
  std::string last_key_, error_;
};

}  // namespace

absl::StatusOr<nlohmann::json> parse_json(std::string_view text, json_limits limits) {
  // The parser would take a zero byte for the end.
  if (text.find('\0') != std::string_view::npos)
    return absl::InvalidArgumentError("the JSON has a zero byte; send it as UTF-8, not UTF-16");
  nlohmann::json value;
  json_builder builder(value, limits);
  if (!nlohmann::json::sax_parse(text, &builder))
    return absl::InvalidArgumentError(builder.error());
  return absl::StatusOr<nlohmann::json>(absl::in_place, std::move(value));
}

}  // namespace troupe::codec
