// Ends a program at its start if two of its files store one struct differently. The linker keeps
// only one copy of each template, so the order of linking would decide the bytes.
#pragma once

#include <cstdint>
#include <typeinfo>

#include "reflection_hooks.h"

namespace troupe::codec {

// Exits with code 2 if an earlier call had another hash for this type.
bool note_fields(const std::type_info& type, uint64_t hash) noexcept;

// The hash is part of the symbol, so the linker keeps one for each description.
template <class T, uint64_t Hash = reflection_hooks::hash_of_fields<T>>
inline const bool has_noted_fields = note_fields(typeid(T), Hash);

}  // namespace troupe::codec
