// The `inspect` of a program's struct that has none. It gives the bytes and the schema of
// TROUPE_FIELDS with all members in their order.
#pragma once

#include "../programs/description/struct_options.h"
#include "../types/describe.h"
#include "annotations.h"

namespace troupe::reflection_detail {

template <info Function>
struct method;

// Those of base classes come first.
consteval std::vector<info> fields_of(info type) {
  std::vector<info> all;
  for (const info base : bases_of(type, any_access)) all.append_range(fields_of(type_of(base)));
  for (const info f : nonstatic_data_members_of(type, any_access))
    if (!has(f, mark::transient) && plain_type_of(f) != ^^group_identity) all.push_back(f);
  return all;
}

// Empty if a value of this type can be loaded again, as far as the type itself shows.
consteval std::string_view why_not_stored(info type) {
  if (is_pointer_type(type) || type == dealias(^^std::string_view) || is_a(type, ^^std::span))
    return "only points to a value, which Troupe cannot store: let it own the value";
  return is_array_type(type) ? "is a C array: make it a `std::array`" : "";
}

template <class T>
consteval bool is_storable();
template <template <class...> class Of, class... Parts>
consteval bool are_storable(std::type_identity<Of<Parts...>> /*whole*/) {
  return (is_storable<Parts>() && ...);
}

// The reader decides the same, but cannot name the field. A struct is checked by itself.
template <class T>
consteval bool is_storable() {
  if constexpr (std::is_enum_v<T> || codec::number<T> || std::same_as<T, std::string> ||
                codec::protobuf<T> || std::is_empty_v<T> || codec::has_stored_form<T> ||
                codec::is_a<T, std::chrono::duration> || codec::is_a<T, std::chrono::time_point>)
    return true;
  else if constexpr (codec::inspectable<T, codec::reader>)
    return true;
  else if constexpr (codec::is_a<T, std::optional> || (codec::tuple_like<T> && std::ranges::range<T>))
    return is_storable<typename T::value_type>();
  else if constexpr (codec::is_a<T, std::variant> || codec::is_a<T, std::tuple> || codec::is_a<T, std::pair>)
    return are_storable(std::type_identity<T>());
  else if constexpr (!codec::container<T>)
    return codec::tuple_like<T>;
  else if constexpr (std::same_as<codec::element_of<T>, T>)
    return false;
  else
    return is_storable<codec::element_of<T>>();
}
template <class T>
inline constexpr bool storable = is_storable<T>();

// Precondition: all `inspect` functions of the program are declared.
consteval std::string why_not_storable(info type) {
  if (extract<bool>(substitute(^^storable, {type}))) return "";
  const bool is_own_class = is_of_program(type) && !has_template_arguments(type);
  return "has the type `" + std::string(display_string_of(type)) + "`, which Troupe cannot store: " +
         (is_own_class ? "give that class `[[=troupe::stored_class]]`"
                       : "use numbers, enums, strings, bytes, times, dates, structs, "
                         "`troupe::json_document` and standard containers");
}

consteval std::string mistake_in_fields(info type) {
  // Those of a method's message are its parameters, which lists.h has checked otherwise.
  if (is_a(type, ^^method)) {
    for (const info f : fields_of(type))
      if (const auto why = why_not_storable(type_of(f)); !why.empty())
        return about(extract<info>(template_arguments_of(type)[0]),
                     "has the parameter `" + std::string(identifier_of(f)) + "`, which " + why);
    return "";
  }
  if (const auto why = why_misplaced(type); !why.empty()) return about(type, why);
  for (const info f : fields_of(type)) {
    if (!has_identifier(f)) return about(type, "has a member without a name");
    if (const auto why = why_misplaced(f); !why.empty()) return about(f, why);
    if (is_bit_field(f)) return about(f, "is a bit-field: give it a whole type");
    if (is_reference_type(type_of(f)) || is_const_type(type_of(f)))
      return about(f, "is a reference or `const`, so Troupe cannot load it");
    if (const auto why = why_not_stored(plain_type_of(f)); !why.empty()) return about(f, why);
    if (const auto why = why_not_storable(plain_type_of(f)); !why.empty()) return about(f, why);
  }
  return "";
}
// Each inspector asks for it.
template <class T>
inline constexpr const char* mistake_in = std::define_static_string(mistake_in_fields(^^T));

consteval const char* joined_names(info type) {
  std::string all;
  for (const info f : fields_of(type))
    if (has_identifier(f)) (all += all.empty() ? "" : ",") += identifier_of(f);
  return std::define_static_string(all);
}

// FNV-1a of the names and sizes.
consteval uint64_t hash_of_fields(info type) {
  uint64_t hash = 0xcbf29ce484222325;
  for (const char c : std::string_view(joined_names(type))) hash = (hash ^ c) * 0x100000001b3;
  for (const info f : fields_of(type)) hash = (hash ^ size_of(type_of(f))) * 0x100000001b3;
  return hash;
}

namespace probe {
// Beside any `inspect` of the program the call is ambiguous, so no body is instantiated.
struct inspector {
  using result_type = compat::inspect_error;
  static constexpr bool is_loading = false, reads_state = true, writes_state = false;
};
void inspect(const inspector&& f, ...);
template <class T>
inline constexpr bool has_no_inspect =
    requires(const inspector f, T& x) { inspect(std::move(f), x); };
}  // namespace probe

// The message of a method says so itself.
template <class T>
concept plain_struct =
    std::is_class_v<T> && !std::is_const_v<T> && !std::is_empty_v<T> &&
    (reflection_hooks::is_method<T> ||
     (of_program<T> && !codec::has_stored_form<T> &&
      (std::is_aggregate_v<T> || has(^^T, mark::stored) || has(^^T, mark::http_api)) &&
      !codec::tuple_like<T> && !std::ranges::range<T> && probe::has_no_inspect<T>));

// The inspector that looks for forgotten members has nothing to find.
template <class Inspector>
concept storing_inspector = !std::is_const_v<Inspector> && !requires { Inspector::counts_fields; };

template <info Field>
void declare(auto& f, const auto& value) {
  for (const char* name : std::span(former_names_of(Field))) former_name(f, value, name);
  if constexpr (has(Field, mark::required)) required_field(f, value);
  if constexpr (has(Field, mark::optional) || default_of(Field) != info()) optional_field(f, value);
  if constexpr (has(Field, mark::removed)) removed_field(f, value);
  if constexpr (has(Field, mark::variable_initial_value)) variable_initial_value(f, value);
  if constexpr (*doc_of(Field) != 0) f.declaration_of(std::addressof(value)).doc = doc_of(Field);
}

// `spare` takes the values of removed fields, so that no handler sees them.
template <class Inspector, class T, info... Fields>
compat::inspected<Inspector> inspect_fields(Inspector& f, [[maybe_unused]] T& x,
                                            [[maybe_unused]] T& spare) {
  if constexpr (requires { f.declaration_of(nullptr); })
    (declare<Fields>(f, (has(Fields, mark::removed) ? spare : x).[:Fields:]), ...);
  return named_fields(f, joined_names(^^T),
                      (has(Fields, mark::removed) ? spare : x).[:Fields:]...);
}

consteval info inspection_of(info inspector, info type, bool has_mistake) {
  std::vector<info> arguments{inspector, type};
  if (!has_mistake)
    for (const info f : fields_of(type)) arguments.push_back(std::meta::reflect_constant(f));
  return substitute(^^inspect_fields, arguments);
}

consteval bool has_removed_field(info type) {
  return std::ranges::any_of(fields_of(type), [](info f) { return has(f, mark::removed); });
}

// It is a function of its own, so that all inspectors together cause one error.
template <class T>
void check_fields() {
  static_assert(*mistake_in<T> == 0, std::string_view(mistake_in<T>));
}

template <storing_inspector Inspector, plain_struct T>
compat::inspected<Inspector> inspect(Inspector& f, T& x) {
  check_fields<T>();
  if constexpr (has_removed_field(^^T)) {
    T spare{};
    return [:inspection_of(^^Inspector, ^^T, *mistake_in<T> != 0):](f, x, spare);
  } else {
    return [:inspection_of(^^Inspector, ^^T, *mistake_in<T> != 0):](f, x, x);
  }
}

template <class T>
inline constexpr auto only_field = [](auto& x) -> auto& {
  static_assert(fields_of(^^T).size() == 1, about(^^T, "is a strong id, so it needs exactly one member"));
  return x.[:fields_of(^^T).front():];
};

}  // namespace troupe::reflection_detail

template <troupe::reflection_detail::of_program T>
  requires(std::is_class_v<T> && troupe::reflection_detail::has(^^T, troupe::strong_id))
struct troupe::codec::stored_form<T> : strong_id_form<T, troupe::reflection_detail::only_field<T>> {};

template <troupe::reflection_detail::plain_struct T>
inline constexpr uint64_t troupe::reflection_hooks::hash_of_fields<T> =
    troupe::reflection_detail::hash_of_fields(^^T);

// Argument-dependent lookup finds that `inspect` by the namespace of the inspector.
namespace troupe::codec {
using reflection_detail::inspect;
}
namespace caf {
using troupe::reflection_detail::inspect;
namespace detail {
using troupe::reflection_detail::inspect;
}
}  // namespace caf
