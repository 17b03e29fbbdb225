// CAF's I/O module.
#pragma once

#include <cstddef>
#include <string_view>
#include <type_traits>
#include <vector>

#include "actors/runtime/compat/version.h"
#include "caf/fwd.hpp"

namespace troupe::compat {

// Whether CAF's own broker can stand in for a released node in a test.
inline constexpr bool broker_speaks_basp_3 = !is_caf_1;

// What a broker reads and writes.
using byte_buffer = std::vector<std::conditional_t<is_caf_1, std::byte, char>>;

inline std::string_view view_of(const byte_buffer& bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

// A middleman that the program loads itself wins, before or after this call.
void load_middleman(caf::actor_system_config& config);

}  // namespace troupe::compat
