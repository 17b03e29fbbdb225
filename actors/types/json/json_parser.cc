#include "actors/types/json/json_parser.h"

#include <cmath>
#include <iterator>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "actors/types/json/json_form.h"
#include "actors/types/schema.h"
#include "storage/try.h"

namespace troupe::codec {
namespace {

// The parser does not say where it is, so it reads through an iterator that shares its position.
struct text_cursor {
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = char;

  char operator*() const { return **at; }
  text_cursor& operator++() {
    ++*at;
    return *this;
  }
  bool operator==(const text_cursor& other) const { return *at == *other.at; }

  const char** at;
};

using texts_by_address = absl::flat_hash_map<const void*, std::string_view>;

// The content of an object or array keeps its address when that is moved.
const void* address_of(const nlohmann::json& value) {
  if (value.is_object()) return value.get_ptr<const nlohmann::json::object_t*>();
  if (value.is_array()) return value.get_ptr<const nlohmann::json::array_t*>();
  return &value;
}

// Its functions are those of nlohmann::json_sax.
class json_builder {
 public:
  using json = nlohmann::json;

  json_builder(json& into, json_limits limits, texts_by_address* texts)
      : limits_(limits), texts_(texts), next_(&into) {}

  absl::Status parse(std::string_view text) {
    // The parser would take a zero byte for the end.
    if (text.contains('\0'))
      return absl::InvalidArgumentError("the JSON has a zero byte; send it as UTF-8, not UTF-16");
    position_ = text.begin();
    const auto* end = text.end();
    if (json::sax_parse(text_cursor{&position_}, text_cursor{&end}, this)) return absl::OkStatus();
    return absl::InvalidArgumentError(error_);
  }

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
    if (texts_ != nullptr) {
      const auto& done = sources_.back();
      (*texts_)[address_of(*open_.back())] = {done.begin, position_};
      for (const auto& [index, text] : done.numbers) (*texts_)[&(*open_.back())[index]] = text;
      sources_.pop_back();
    }
    open_.pop_back();
    return true;
  }

  // The text decides, since the value is rounded. Its decimal point is that of the locale.
  bool number_float(double value, const std::string& text) {
    const auto n = value == 0 && std::signbit(value) ? std::nullopt : whole_number(text);
    auto whole = n ? json_of_whole_number(*n) : json();
    const bool ok = whole.is_null() ? add(value) : add(std::move(whole));
    if (texts_ != nullptr) keep_number(text.size());
    return ok;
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
  // The parser has read one character more, unless the text ends with the number.
  void keep_number(size_t size) {
    const std::string_view text(position_ - (absl::ascii_isdigit(position_[-1]) ? 0 : 1) - size,
                                size);
    if (!open_.empty() && open_.back()->is_array())
      sources_.back().numbers.emplace_back(open_.back()->size() - 1, text);
    else
      (*texts_)[next_] = text;
  }
  bool open(json empty) {
    if (!add(std::move(empty))) return false;
    open_.push_back(next_);
    if (texts_ != nullptr) sources_.push_back({position_ - 1});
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

  struct open_source {
    const char* begin;
    // By their indexes, since the elements of an array move until it ends.
    std::vector<std::pair<size_t, std::string_view>> numbers = {};
  };

  const json_limits limits_;
  texts_by_address* const texts_;
  const char* position_ = nullptr;
  std::vector<open_source> sources_;  // for each of `open_`
  json* next_;
  size_t values_ = 0;
  std::vector<json*> open_;
  std::string last_key_, error_;
};

}  // namespace

absl::Status json_sources::parse(std::string_view text, nlohmann::json& into, json_limits limits) {
  return json_builder(into, limits, &texts_).parse(text);
}

// Within a string, JSON has no line break.
std::string json_sources::text_of(const nlohmann::json& value) const {
  const auto found = texts_.find(address_of(value));
  auto text = found != texts_.end() ? std::string(found->second) : value.dump();
  std::erase_if(text, [](char c) { return c == '\n' || c == '\r'; });
  return text;
}

absl::StatusOr<nlohmann::json> parse_json(std::string_view text, json_limits limits) {
  nlohmann::json value;
  TROUPE_TRY(json_builder(value, limits, nullptr).parse(text));
  return absl::StatusOr<nlohmann::json>(absl::in_place, std::move(value));
}

}  // namespace troupe::codec
