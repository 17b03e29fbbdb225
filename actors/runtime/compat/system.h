// The actor system and its config.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "actors/runtime/compat/version.h"
#include "caf/actor_system_config.hpp"

namespace troupe::compat {

// Before the system is made.
void prepare(caf::actor_system_config& config);
bool is_prepared(caf::actor_system& system);

// Lets CAF's own broker carry the type. CAF 1.x needs no more than its id for that.
template <class T>
void add_message_type([[maybe_unused]] caf::actor_system_config& config,
                      [[maybe_unused]] const std::string& name) {
#if !TROUPE_CAF_1
  config.add_message_type<T>(name);
#endif
}

// The full name of one of CAF's settings, such as "scheduler.max-threads".
inline std::string setting(std::string_view name) {
  return (is_caf_1 ? "caf." : "") + std::string(name);
}

// Set by runtime::run_quick_actors_in_loop on CAF 1.x.
inline constexpr char quick_actors_setting[] = "caf.scheduler.troupe-quick-actors";

// False for the system of a simulation (virtual_system.h).
bool has_threads(caf::actor_system& system);

// Each system with this config calls `start` before it loads its modules. The config owns `start`.
using start_function = std::function<void(caf::actor_system&)>;
void at_start(caf::actor_system_config& config, start_function start);

// The system's destructor calls `stop` when the program's actors have exited, and before scheduler
// and middleman stop. At most once for each system. False: it will not, since the system is not
// prepared or has come past that.
bool at_exit(caf::actor_system& system, std::function<void()> stop);

}  // namespace troupe::compat
