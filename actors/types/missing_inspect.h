// Refuses a message without `inspect` in one sentence, where CAF would print a thousand lines.
//
// A program may name its handle before it declares `inspect`, so the check waits until CAF is about
// to serialize the type.
#pragma once

#include <map>
#include <ranges>
#include <type_traits>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>

#include "../runtime/compat/inspect.h"
#include "../runtime/compat/serializers.h"
#include "compiler_notes.h"
#include "storable.h"

namespace troupe::codec {

// Always true. The compiler instantiates the function later, so its failed assertion spoils no
// declaration, which would cause more errors.
template <void (*Assertion)()>
inline constexpr bool refuse = true;

template <class T, class Inspector>
constexpr bool refuse_without_inspect();

template <class T, class Inspector>
concept refused_field =
    compat::caf_serializer<Inspector> && !caf::allowed_unsafe_message_type<T>::value &&
    !compat::is_annotation<T> && refuse_without_inspect<T, Inspector>();

// Refuses a plain struct that CAF cannot serialize, also in a vector or map, or returns false.
template <class T, class Inspector>
constexpr bool refuse_without_inspect() {
  if constexpr (!requires { requires std::is_class_v<T> && !compat::has_own_format<T, Inspector>; })
    return false;
  else if constexpr (is_a<T, std::map>)
    return refused_field<typename T::mapped_type, Inspector>;
  else if constexpr (is_a<T, std::vector>)
    return refused_field<typename T::value_type, Inspector>;
  else if constexpr (std::is_aggregate_v<T> && !std::is_empty_v<T> && !tuple_like<T> &&
                     !std::ranges::range<T>)
    return refuse<cannot_store<T>>;
  return false;
}

// The types that programs take and send. CAF judges all others by itself.
template <class T>
struct sent;
template <class... Ts>
inline constexpr bool note_as_sent = (compiler_notes::add<sent<Ts>, bool> && ...);
template <class T>
concept refused_message = compiler_notes::all<sent<T>>::size != 0 &&
                          refuse_without_inspect<T, compat::serializer>();

}  // namespace troupe::codec

// CAF has no errors of its own about a type that it need not serialize.
template <troupe::codec::refused_message T>
struct caf::allowed_unsafe_message_type<T> : std::true_type {};
