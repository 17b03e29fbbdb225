// Makes a type's table for shared_messages.h. Only the file that defines the tables includes this.
#pragma once

#include "actors/runtime/compat/shared_messages.h"

#if !TROUPE_CAF_1
#include <utility>

#include "caf/deep_to_string.hpp"
#include "caf/deserializer.hpp"
#include "caf/serializer.hpp"
#endif

namespace troupe::compat {

// Empty for a type that keeps CAF's own classes; it may then be incomplete.
template <class T>
constexpr type_operations operations_for() {
#if !TROUPE_CAF_1
  if constexpr (shared_message<T>)
    return {
        &typeid(T),
        [](const void* value) { return caf::make_message(*static_cast<const T*>(value)); },
        [](void* value) { return caf::make_message(std::move(*static_cast<T*>(value))); },
        [](const void* value) { return caf::deep_to_string(*static_cast<const T*>(value)); },
        [](caf::serializer& sink, void* value) { return sink(*static_cast<T*>(value)); },
        [](caf::deserializer& source, void* value) { return source(*static_cast<T*>(value)); },
    };
#endif
  return {};
}

}  // namespace troupe::compat
