// For tests of handles that outlive their actor system.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <memory>

#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"

namespace troupe {

// Calls `use` with a new actor system, destroys the system, and overwrites its memory. So a later
// access to the system crashes the test, also inside CAF, which no sanitizer checks.
inline void use_and_erase_system(caf::actor_system_config& config,
                                 const std::function<void(caf::actor_system&)>& use) {
  alignas(caf::actor_system) static std::array<std::byte, sizeof(caf::actor_system)> memory;
  auto* system = std::construct_at(reinterpret_cast<caf::actor_system*>(memory.data()), config);
  use(*system);
  std::destroy_at(system);
  memory.fill(std::byte{0xff});
}

}  // namespace troupe
