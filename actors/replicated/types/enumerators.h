// The names of an enum's values, by which two versions of the enum are compared.
#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <type_traits>
#include <utility>

namespace troupe::codec {

using enumerators = std::map<int64_t, std::string>;  // empty: they are not known

// C++20 has no reflection, but GCC and Clang put the enumerator's name into this text.
template <auto Value>
const char* text_with_enumerator() {
  return __PRETTY_FUNCTION__;
}
// `texts` are from text_with_enumerator, for the values from 0 on.
enumerators enumerators_in(std::initializer_list<const char*> texts);

// Finds the values 0 to 63. An enum without a fixed underlying type must not be given other values
// than its own, so it gets no names.
template <class Enum>
enumerators enumerators_of() {
  using number = std::underlying_type_t<Enum>;
  if constexpr (requires { Enum{number()}; }) {
    const auto probe = []<size_t... Values>(std::index_sequence<Values...>) {
      return enumerators_in({text_with_enumerator<static_cast<Enum>(Values)>()...});
    };
    return probe(std::make_index_sequence<(std::same_as<number, bool> ? 2 : 64)>());
  } else {
    return {};
  }
}

// These return a reason that names the enumerator, or an empty text if there is none.
std::string why_renumbered(const enumerators& written, const enumerators& wanted);
std::string why_missing(const enumerators& written, const enumerators& wanted);
std::string why_unknown(int64_t value, const enumerators& written, const enumerators& wanted);

}  // namespace troupe::codec
