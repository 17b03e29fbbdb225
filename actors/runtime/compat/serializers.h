// What CAF's serializers can do with a program's type.
#pragma once

#include <concepts>

#include <caf/deserializer.hpp>
#include <caf/fwd.hpp>
#include <caf/serializer.hpp>

#include "version.h"

namespace troupe::compat {

using serializer = caf::serializer;

template <class Inspector>
concept caf_serializer = std::same_as<Inspector, caf::serializer> ||
    std::same_as<Inspector, caf::deserializer> || std::same_as<Inspector, caf::binary_serializer> ||
    std::same_as<Inspector, caf::binary_deserializer>;

// The program has told CAF how to serialize `T`, by `inspect` or in another way.
template <class T, class Inspector>
concept has_own_format = requires(Inspector& f, T& x) {
  inspect(f, x);
}
||
#if TROUPE_CAF_1
    caf::detail::is_complete<caf::inspector_access<T>>;
#else
    caf::detail::has_serialize<T>::value;
#endif

}  // namespace troupe::compat
