// Makes the schema of a type, by running its `inspect` functions on a new value.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <typeindex>
#include <vector>

#include <absl/status/status.h>

#include "codec.h"
#include "declarations.h"
#include "field_names.h"
#include "inspect_check.h"
#include "schema.h"

namespace troupe {

std::string name_of_type(const std::type_info& type);

}  // namespace troupe

namespace troupe::codec {

// A type as the rest of the library sees it.
struct description {
  std::string schema;                       // schema::bytes
  std::vector<std::string> initial_fields;  // the bytes that the reader uses for missing fields
  codec::schema with_cpp_names;
  absl::Status mistake = {};  // the first that the compiler could not see
};

class describer : public object_style<describer, false> {
 public:
  // The result lives until the process ends.
  template <class T>
  static const description& of() {
    return describe([](describer& d) { d.add_new<T>(); });
  }

  template <class... Ts>
  caf::error operator()(const Ts&... values) {
    (add_field(values), ...);
    return {};
  }
  // Takes the names of the next fields from the arguments of TROUPE_FIELDS, such as "d.name,
  // d.cents".
  void name_next_fields(std::string_view expressions);
  // Of the field at this address, which the struct has yet to show.
  declaration& declaration_of(const void* field);

 private:
  using kind = schema::kind;
  // A state may be too large for the stack, and std::unique_ptr is slow to compile for each type.
  template <class T>
  struct new_value {
    new_value() = default;
    new_value(const new_value&) = delete;
    new_value& operator=(const new_value&) = delete;
    ~new_value() { delete value; }

    const T* value = new T();
  };
  // A struct whose `inspect` runs.
  struct open_struct {
    uint32_t index = 0;
    const void* begin = nullptr;
    size_t size = 0;
    const std::type_info* type = nullptr;  // null for a tuple
    std::vector<size_t> offsets = {};      // of the fields so far; SIZE_MAX if outside the struct
    std::vector<std::string> names = {};   // of the next fields, the last one first
    std::map<const void*, declaration> declared = {};
  };

  // Programs compile the templates below for each type, so these take plain values and do the rest.
  static const description& describe(void (*add_root)(describer& d));
  uint32_t add_once(const std::type_info& type, void (*add_value)(describer& d));
  uint32_t add_type(kind what, uint64_t size = 0, std::string_view detail = {});
  uint32_t add_part(uint32_t to, uint32_t type, const char* name);
  void add_alternative(uint32_t to, uint32_t type, const std::type_info* named_by,
                       std::vector<std::string> (*former_names)());
  uint32_t name_values(uint32_t of, const std::type_info& type, enumerators names,
                       std::map<std::string, int64_t> former_names);
  void begin_struct(const void* address, size_t size, const std::type_info* type);
  void add_to_struct(uint32_t type, std::string_view name, const void* at,
                     void (*append_initial)(std::string& out, const void* at));
  uint32_t end_struct();
  uint32_t with_detail(uint32_t index, const char* detail);
  uint32_t with_annotations(uint32_t index, bool is_reflected, const char* doc);
  void note_mistake(const std::type_info& in, const char* text);
  static std::string unit_of(const char* what, intmax_t numerator, intmax_t denominator);

  template <class T>
  static void append_at(std::string& out, const void* at) {
    append(out, *static_cast<const T*>(at));
  }

  template <class T>
  void add_field(const T& x, std::string_view name = {}) {
    if constexpr (is_a<T, field_of>)
      add_field(x.value, x.name);
    else if constexpr (!compat::is_annotation<T>)
      add_to_struct(add(x), name, std::addressof(x), append_at<T>);
  }

  // Describes a new value of `T`, once for each type, and returns its index. A recursive type
  // refers to itself only through such a value, such as a container's element, so the recursion
  // ends here.
  template <class T>
  uint32_t add_new() {
    return add_once(typeid(T),
                    [](describer& d) { d.add(*new_value<std::remove_cv_t<T>>().value); });
  }

  // Adds the type of `x`, and returns its index. A type takes its index before its parts do, which
  // add_new relies on.
  template <class T>
  [[gnu::cold, gnu::noinline]] uint32_t add(const T& x) {
    if constexpr (std::is_enum_v<T>)
      return annotated<T>(add_enum<T>());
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
    else if constexpr (has_annotations<T>)
      return annotated<T>(add_compound(x));
    else
      return add_compound(x);
  }

  template <class T>
  uint32_t annotated(uint32_t index) {
    constexpr bool is_reflected =
        reflection_hooks::hash_of_fields<T> != 0 || !inspectable<T, describer>;
    return with_annotations(index, has_annotations<T> && is_reflected, doc_of<T>());
  }

  template <class T>
  uint32_t add_enum() {
    const auto index = name_values(add(std::underlying_type_t<T>()), typeid(T), enumerators_of<T>(),
                                   former_enumerators_of<T>());
    auto& added = schema_.types[index];
    if (!enum_takes_any_number<T>())
      added.unnamed_enumerators = unnamed_enumerators_of<T>(added.names);
    return index;
  }

  template <class T>
  uint32_t add_protobuf(const T& x) {
    const auto index = add_type(kind::text, 0, x.GetTypeName());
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
      auto& shown = const_cast<T&>(x);  // NOLINT: as CAF's inspectors do
      begin_struct(std::addressof(x), sizeof x, &typeid(T));
      if constexpr (reflection_hooks::is_method<T>)
        schema_.types.back().cpp_name = T::troupe_name();
      if constexpr (allows_missing_fields<T>) schema_.types.back().allows_missing_fields = true;
      static_cast<void>(inspect(*this, shown));
      if (!check_inspect(shown)) note_mistake(typeid(T), mistakes::member_left_out::text);
      return end_struct();
    } else if constexpr (has_stored_form<T>) {
      static_assert(!inspectable<typename stored_form<T>::type, describer>,
                    "the member of a strong id must not be a struct");
      return with_detail(add(stored_form<T>::save(x)), stored_form<T>::detail);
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
      begin_struct(nullptr, 0, nullptr);
      if constexpr (tuple_like<T>)
        std::apply([&](const auto&... parts) { (add_field(parts), ...); }, x);
      return end_struct();
    }
  }

  template <class Part>
  uint32_t wrap(kind what, uint64_t size, std::string_view detail = {}) {
    const auto index = add_type(what, size, detail);
    const bool is_byte = std::same_as<Part, std::byte> && detail.empty();
    return add_part(index, add_new<Part>(), is_byte ? schema::name_of_byte : "");
  }

  template <class... Ts>
  uint32_t add_alternatives(std::type_identity<std::variant<Ts...>> /*of*/) {
    const auto index = add_type(kind::variant);
    const auto name = []<class T>(std::type_identity<T>) {
      constexpr bool is_tag = std::is_empty_v<T> && !std::same_as<T, std::monostate>;
      constexpr bool is_id = requires { requires* stored_form<T>::detail == 0; };
      return inspectable<T, describer> || is_tag || is_id || std::is_enum_v<T> ? &typeid(T)
                                                                               : nullptr;
    };
    (add_alternative(index, add_new<Ts>(), name(std::type_identity<Ts>()), former_names_of<Ts>),
     ...);
    return index;
  }

  template <class T>
  static const char* detail_of() {
    if constexpr (!associative<T>) return "";
    constexpr bool repeats_keys = requires(T & all, element_of<T> one) {
      { all.insert(std::move(one)) } -> std::same_as<typename T::iterator>;
    };
    constexpr bool is_map = requires { typename T::mapped_type; };
    if (repeats_keys) return is_map ? "multimap" : "multiset";
    return is_map ? "map" : "set";
  }

  schema schema_;
  absl::Status mistake_;
  std::vector<open_struct> open_;  // the innermost is the last
  std::map<std::type_index, uint32_t> new_values_;
};

template <class T>
[[gnu::noinline]] const description& description_of() {
  static const auto& made = describer::of<T>();
  return made;
}

// The description by another new value than that of description_of. It is made once too, so that a
// program which has passed its check at the start is not refused later.
template <class T>
const description& describe_anew() {
  static const auto& made = describer::of<T>();
  return made;
}

// Decodes bytes that an earlier version of `T` may have written. Fields that were appended since
// then get their initial values.
template <class T>
std::optional<T> decode_stored(std::string_view bytes) {
  return decode<T>(bytes, description_of<T>().initial_fields);
}

}  // namespace troupe::codec
