// One value of parsed JSON (json_parser.h). The values of a text stand in one array in their order,
// each object or array before its content, and each name before its value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace troupe::codec {

__extension__ using wide_integer = __int128;

struct json_value {
  enum class kind : uint8_t { null, boolean, number, string, array, object };

  // Steps from a value to the next of the same array or object.
  class iterator {
   public:
    using value_type = json_value;
    using difference_type = std::ptrdiff_t;

    iterator() = default;
    iterator(const json_value* at, bool has_names) : at_(at), names_(has_names ? 1 : 0) {}

    const json_value& operator*() const { return at_[names_]; }
    iterator& operator++() {
      at_ += names_ + at_[names_].extent;
      return *this;
    }
    void operator++(int) { ++*this; }
    bool operator==(const iterator& other) const { return at_ == other.at_; }

   private:
    const json_value* at_ = nullptr;
    int names_ = 0;
  };

  bool is_null() const { return what == kind::null; }
  bool is_boolean() const { return what == kind::boolean; }
  bool is_number() const { return what == kind::number; }
  bool is_string() const { return what == kind::string; }
  bool is_array() const { return what == kind::array; }
  bool is_object() const { return what == kind::object; }

  // The elements of an array, or the values of an object's members. Other values have none.
  iterator begin() const { return {this + 1, is_object()}; }
  iterator end() const { return {this + extent, is_object()}; }
  // Precondition: this is the value of a member.
  const json_value& name() const { return this[-1]; }
  // Null unless this is an object with that member.
  const json_value* find(std::string_view member) const;
  // The same, with a JSON null for a missing one.
  const json_value& operator[](std::string_view member) const;

  // Of a number without a fraction, such as 5, 5.0 or 1.0E7. It is never rounded.
  std::optional<wide_integer> whole() const;
  // Precondition: this is a number.
  double real() const;

  // As JSON. All but a string keep their text, apart from line breaks.
  std::string on_one_line() const;
  // For comparisons, and for other libraries. Whole numbers become integers.
  nlohmann::json tree() const;

  kind what = kind::null;
  std::string_view text = "null";  // of a string, its content; of any other value, its JSON
  uint32_t size = 0;               // its elements or members
  uint32_t extent = 1;             // the places that it takes in the array, with its content
};

}  // namespace troupe::codec
