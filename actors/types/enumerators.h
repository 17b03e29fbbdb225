// The names of an enum's values, by which two versions of the enum are compared.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>

namespace troupe::codec {

using enumerators = std::map<int64_t, std::string>;  // empty: they are not known

// C++23 has no reflection, but GCC and Clang put the enumerator's name into this text.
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

template <auto... Values>
const char* text_with_enumerators() {
  return __PRETTY_FUNCTION__;
}
// `text` is from text_with_enumerators, for the values from `first` to `last`. Returns the
// enumerators that `named` lacks, or nothing if the enum has none at all.
std::optional<std::set<int64_t>> unnamed_enumerators_in(const char* text, int64_t first,
                                                        int64_t last, const enumerators& named);

// Finds the values -128 to 1023. Naming them would change their JSON and the stored schemas.
template <class Enum>
std::optional<std::set<int64_t>> unnamed_enumerators_of(const enumerators& named) {
  using number = std::underlying_type_t<Enum>;
  if constexpr (requires { Enum{number()}; }) {
    constexpr int first = std::is_signed_v<number> ? -128 : 0;
    constexpr int last = std::min<uint64_t>(std::numeric_limits<number>::max(), 1023);
    const auto probe = []<int... Steps>(std::integer_sequence<int, Steps...>) {
      return text_with_enumerators<static_cast<Enum>(first + Steps)...>();
    };
    return unnamed_enumerators_in(probe(std::make_integer_sequence<int, last - first + 1>()), first,
                                  last, named);
  } else {
    return std::nullopt;
  }
}

// These return a reason that names the enumerator, or an empty text if there is none.
std::string why_renumbered(const enumerators& written, const enumerators& wanted);
std::string why_missing(const enumerators& written, const enumerators& wanted);
std::string why_unknown(int64_t value, const enumerators& written, const enumerators& wanted);

}  // namespace troupe::codec
