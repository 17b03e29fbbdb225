// Makes the schema of a type, by running its `inspect` functions on a new value.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <typeindex>
#include <vector>

#include "codec.h"
#include "schema.h"

namespace troupe {

std::string name_of_type(const std::type_info& type);

template <class Inspector, class... Ts>
compat::inspected<Inspector> named_fields(Inspector& f, [[maybe_unused]] std::string_view names,
                                          Ts&... values) {
  if constexpr (requires { f.name_next_fields(names); }) f.name_next_fields(names);
  return fields(f, values...);
}

}  // namespace troupe

// As troupe::fields, but the fields have names. So Troupe notices when one is removed or moves:
//   auto inspect(auto& f, deposit& d) { return TROUPE_FIELDS(f, d.name, d.cents); }
// NOLINTNEXTLINE(cppcoreguidelines-macro-usage): only the preprocessor knows the names
#define TROUPE_FIELDS(f, ...) ::troupe::named_fields(f, #__VA_ARGS__ __VA_OPT__(, ) __VA_ARGS__)

namespace troupe::codec {

// A type as the rest of the library sees it.
struct description {
  std::string schema;                       // schema::bytes
  std::vector<std::string> initial_fields;  // the bytes that the reader uses for missing fields
};

class describer : public object_style<describer, false> {
 public:
  template <class T>
  static description of() {
    describer d;
    d.add_new<T>();
    return d.result();
  }

  template <class... Ts>
  caf::error operator()(const Ts&... values) {
    (add_field(values), ...);
    return {};
  }
  // Takes the names of the next fields from the arguments of TROUPE_FIELDS, such as "d.name,
  // d.cents".
  void name_next_fields(std::string_view expressions);

 private:
  using kind = schema::kind;
  // The struct whose `inspect` runs.
  struct open_struct {
    uint32_t index = 0;
    const void* begin = nullptr;
    size_t size = 0;
    std::vector<size_t> offsets = {};     // of the fields so far; SIZE_MAX if outside the struct
    std::vector<std::string> names = {};  // of the next fields, the last one first
  };

  description result() const;
  uint32_t add_type(kind what, uint64_t size = 0, std::string detail = {});
  uint32_t add_part(uint32_t to, uint32_t type, std::string name = {});
  uint32_t name_values(uint32_t of, enumerators names);
  open_struct begin_struct(const void* address, size_t size);
  void add_to_struct(uint32_t type, std::string_view name, std::string initial, const void* at);
  uint32_t end_struct(open_struct outer);
  static std::string unit_of(const char* what, intmax_t numerator, intmax_t denominator);

  template <class T>
  void add_field(const T& x, std::string_view name = {}) {
    if constexpr (is_a<T, field_of>)
      add_field(x.value, x.name);
    else if constexpr (!compat::is_annotation<T>)
      add_to_struct(add(x), name, encode(x), std::addressof(x));
  }

  // Describes a new value of `T`, once for each type, and returns its index. A recursive type
  // refers to itself only through such a value, such as a container's element, so the recursion
  // ends here.
  template <class T>
  uint32_t add_new() {
    const auto [known, is_new] = new_values_.emplace(typeid(T), schema_.types.size());
    if (is_new) add(*std::make_unique<std::remove_cv_t<T>>());
    return known->second;
  }

  // Adds the type of `x`, and returns its index. A type takes its index before its parts do, which
  // add_new relies on.
  template <class T>
  uint32_t add(const T& x) {
    if constexpr (std::is_enum_v<T>)
      return name_values(add(std::underlying_type_t<T>()), enumerators_of<T>());
    else if constexpr (std::same_as<T, bool>)
      return add_type(kind::boolean, 1);
    else if constexpr (number<T>)
      return add_type(std::same_as<T, char>     ? kind::character
                      : std::floating_point<T>  ? kind::real
                      : std::signed_integral<T> ? kind::signed_number
                                                : kind::unsigned_number,
                      8 * sizeof(T));
    else if constexpr (std::same_as<T, std::string>)
      return add_type(kind::text);
    else if constexpr (protobuf<T>)
      return add_protobuf(x);
    else
      return add_compound(x);
  }

  template <class T>
  uint32_t add_protobuf(const T& x) {
    const auto index = add_type(kind::text, 0, std::string(x.GetTypeName()));
    if constexpr (reflected_protobuf<T>)
      schema_.types[index].message = protobuf_schema::of(*x.GetDescriptor());
    return index;
  }

  template <class T>
  uint32_t add_compound(const T& x) {
    // CAF's optional and variant are described as the standard ones, because their `inspect` shows
    // only the alternative that this value holds.
    using standard = typename compat::standard_type<T>::type;
    if constexpr (!std::same_as<T, standard>) {
      return add(standard());
    } else if constexpr (inspectable<T, describer>) {
      auto outer = begin_struct(std::addressof(x), sizeof x);
      static_cast<void>(inspect(*this, const_cast<T&>(x)));  // NOLINT: as CAF's inspectors do
      return end_struct(std::move(outer));
    } else if constexpr (is_a<T, std::chrono::duration> || is_a<T, std::chrono::time_point>) {
      const auto* what = is_a<T, std::chrono::duration> ? "duration" : "time point";
      return wrap<typename T::rep>(kind::structure, 0,
                                   unit_of(what, T::period::num, T::period::den));
    } else if constexpr (is_a<T, std::optional>) {
      return add_alternatives(
          std::type_identity<std::variant<std::monostate, typename T::value_type>>());
    } else if constexpr (is_a<T, std::variant>) {
      return add_alternatives(std::type_identity<T>());
    } else if constexpr (tuple_like<T> && std::ranges::range<T>) {
      return wrap<typename T::value_type>(kind::array, std::tuple_size_v<T>);
    } else if constexpr (container<T>) {
      return wrap<element_of<T>>(kind::container, 0, detail_of<T>());
    } else {
      auto outer = begin_struct(nullptr, 0);
      if constexpr (tuple_like<T>)
        std::apply([&](const auto&... parts) { (add_field(parts), ...); }, x);
      return end_struct(std::move(outer));
    }
  }

  template <class Part>
  uint32_t wrap(kind what, uint64_t size, std::string detail = {}) {
    const auto index = add_type(what, size, std::move(detail));
    return add_part(index, add_new<Part>());
  }

  template <class... Ts>
  uint32_t add_alternatives(std::type_identity<std::variant<Ts...>> /*of*/) {
    const auto index = add_type(kind::variant);
    const auto name = []<class T>(std::type_identity<T>) {
      constexpr bool is_tag = std::is_empty_v<T> && !std::same_as<T, std::monostate>;
      return inspectable<T, describer> || is_tag || std::is_enum_v<T> ? name_of_type(typeid(T))
                                                                      : "";
    };
    (add_part(index, add_new<Ts>(), name(std::type_identity<Ts>())), ...);
    return index;
  }

  template <class T>
  static std::string detail_of() {
    if constexpr (!associative<T>) return "";
    constexpr bool repeats_keys = requires(T & all, element_of<T> one) {
      { all.insert(std::move(one)) } -> std::same_as<typename T::iterator>;
    };
    constexpr bool is_map = requires { typename T::mapped_type; };
    return std::string(repeats_keys ? "multi" : "") + (is_map ? "map" : "set");
  }

  schema schema_;
  open_struct open_;
  std::map<std::type_index, uint32_t> new_values_;
};

template <class T>
const description& description_of() {
  static const auto made = describer::of<T>();
  return made;
}

// The schema by another new value than that of description_of. It is made once too, so that a
// program which has passed its check at the start is not refused later.
template <class T>
std::string describe_anew() {
  static const auto schema = describer::of<T>().schema;
  return schema;
}

// Decodes bytes that an earlier version of `T` may have written. Fields that were appended since
// then get their initial values.
template <class T>
std::optional<T> decode_stored(std::string_view bytes) {
  return decode<T>(bytes, description_of<T>().initial_fields);
}

}  // namespace troupe::codec
