// The `inspect` of a program's struct that has none. It gives the bytes and the schema of
// TROUPE_FIELDS with all members in their order.
#pragma once

#include "../programs/description/struct_options.h"
#include "../types/describe.h"
#include "annotations.h"

namespace troupe::reflection_detail {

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

consteval std::string mistake_in_fields(info type) {
  for (const info f : fields_of(type)) {
    if (!has_identifier(f))
      return "`" + std::string(display_string_of(type)) + "` has a member without a name";
    if (is_bit_field(f)) return about(f, "is a bit-field: give it a whole type");
    if (is_reference_type(type_of(f)) || is_const_type(type_of(f)))
      return about(f, "is a reference or `const`, so Troupe cannot load it");
    if (const auto why = why_not_stored(plain_type_of(f)); !why.empty()) return about(f, why);
  }
  return "";
}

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
    (requires { T::troupe_name(); } ||
     (of_program<T> &&
      (std::is_aggregate_v<T> || has(^^T, mark::stored) || has(^^T, mark::http_api)) &&
      !codec::tuple_like<T> && !std::ranges::range<T> && probe::has_no_inspect<T>));

// The inspector that looks for forgotten members has nothing to find.
template <class Inspector>
concept storing_inspector = !std::is_const_v<Inspector> && !requires { Inspector::counts_fields; };

template <info Field>
void declare(auto& f, const auto& value) {
  for (const char* name : std::span(former_names_of(Field))) former_name(f, value, name);
  if constexpr (has(Field, mark::required)) required_field(f, value);
  if constexpr (has(Field, mark::optional)) optional_field(f, value);
  if constexpr (has(Field, mark::removed)) removed_field(f, value);
  if constexpr (has(Field, mark::variable_initial_value)) variable_initial_value(f, value);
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

consteval info inspection_of(info inspector, info type) {
  std::vector<info> arguments{inspector, type};
  if (mistake_in_fields(type).empty())
    for (const info f : fields_of(type)) arguments.push_back(std::meta::reflect_constant(f));
  return substitute(^^inspect_fields, arguments);
}

consteval bool has_removed_field(info type) {
  return std::ranges::any_of(fields_of(type), [](info f) { return has(f, mark::removed); });
}

// It is a function of its own, so that all inspectors together cause one error.
template <class T>
void check_fields() {
  static_assert(mistake_in_fields(^^T).empty(), mistake_in_fields(^^T));
}

template <storing_inspector Inspector, plain_struct T>
compat::inspected<Inspector> inspect(Inspector& f, T& x) {
  check_fields<T>();
  if constexpr (has_removed_field(^^T)) {
    T spare{};
    return [:inspection_of(^^Inspector, ^^T):](f, x, spare);
  } else {
    return [:inspection_of(^^Inspector, ^^T):](f, x, x);
  }
}

}  // namespace troupe::reflection_detail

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
