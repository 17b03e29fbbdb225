// Which form a type has in JSON. Reading, writing and the schemas all follow it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "actors/types/json/json_value.h"
#include "actors/types/schema.h"

namespace troupe::codec {

enum class json_form : uint8_t {
  boolean,
  integer,  // or the name of an enumerator
  real,
  date,   // of the calendar, or a month
  bytes,  // base64
  text,
  document,
  protobuf,
  time,      // its count; or a date or a duration as text
  object,    // a struct whose fields have names
  tuple,     // any other struct
  optional,  // null, or the value
  variant,   // an object with one member
  map,       // an object; its keys are text, dates or integers
  sequence,
};

json_form form_of(const schema& all, const schema::type& t, bool is_export = false);

inline const schema::type& type_of_part(const schema& all, const schema::type& t, size_t part) {
  return all.types[t.parts[part].type];
}

// The name of its type, or else its index. Appending an alternative changes no earlier name.
std::string name_of_alternative(const schema::type& variant, size_t index);

// These three also know former names. A current one wins.
std::optional<size_t> alternative_named(const schema::type& variant, std::string_view name);
const schema::part* field_named(const schema::type& object, std::string_view name);
std::optional<int64_t> enumerator_named(const schema::type& t, std::string_view name);

// How the query of a URL has a field.
enum class query_form : uint8_t {
  plain,     // a=5, b=text
  repeated,  // a=1&a=2
  json,      // a={"b":1}
};

query_form query_form_of(const schema& all, const schema::type& t);

struct integer_range {
  explicit integer_range(const schema::type& t)
      : is_signed(t.what == schema::kind::signed_number),
        max(UINT64_MAX >> (64 - t.size) >> (is_signed ? 1 : 0)),
        min(is_signed ? -static_cast<int64_t>(max) - 1 : 0) {}

  bool is_signed;
  uint64_t max;
  int64_t min;
};

// A decimal number such as "-1.5E3", times 10^`shift`. Nothing if that has a fraction, or more than
// 30 digits. The decimal point may be a comma.
std::optional<wide_integer> whole_number(std::string_view decimal, int shift = 0);
// A null if it needs more than 64 bits.
nlohmann::json json_of_whole_number(wide_integer n);

// Between the stored_form of a date or a month and "2030-01-31" or "2030-01". Unless `must_exist`,
// the text may be any that text_of_calendar_date makes.
std::string text_of_calendar_date(const schema::type& t, int32_t stored);
std::optional<int32_t> calendar_date_in(const schema::type& t, const std::string& text,
                                        bool must_exist);

// What the count of a duration or a time point means. A description names no clock, so every time
// point counts from 1970.
class time_unit {
 public:
  time_unit(const schema& all, const schema::type& time);

  bool is_of_date() const { return is_of_date_; }
  // Such as "milliseconds since 1970".
  std::string name() const;
  // Of a date in RFC 3339 or a duration in ISO 8601. A null if the text is neither, or has no
  // count.
  nlohmann::json count_of(const std::string& text) const;
  // Nothing if no such text means exactly this count, as after the year 9999.
  std::optional<std::string> text_of(wide_integer count) const;
  // The unit in which `count` is a date of this century, if it is far from one in this unit.
  std::optional<std::string_view> likelier_unit(double count) const;

 private:
  bool is_of_date_, is_real_;
  int64_t numerator_ = 1, denominator_ = 1;  // of a second
};

// Forms and units for many values, since finding one may take longer than reading a value.
class form_cache {
 public:
  form_cache(const schema& all, bool is_export)
      : all_(all), is_export_(is_export), known_(all.types.size()) {}

  json_form of(const schema::type& t) {
    auto& form = known_[&t - all_.types.data()].form;
    return form ? *form : form.emplace(form_of(all_, t, is_export_));
  }
  const time_unit& unit_of(const schema::type& time) {
    auto& unit = known_[&time - all_.types.data()].unit;
    return unit ? *unit : unit.emplace(all_, time);
  }

 private:
  struct facts {
    std::optional<json_form> form;
    std::optional<time_unit> unit;
  };

  const schema& all_;
  const bool is_export_;
  std::vector<facts> known_;
};

}  // namespace troupe::codec
