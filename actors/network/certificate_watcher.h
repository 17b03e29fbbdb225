// Reloads certificates and other credentials whose files have changed.
#pragma once

#include <functional>
#include <memory>

#include "actors/network/tls/tls.h"
#include "caf/fwd.hpp"

namespace troupe {

// Spawns an actor that calls `refresh` every second, until that returns false or the system ends.
// It has its own thread, because the disk may hang.
void spawn_credential_watcher(caf::actor_system& system, std::function<bool()> refresh);
// Refreshes `settings` in that way until they are destroyed.
void spawn_certificate_watcher(caf::actor_system& system, std::weak_ptr<tls_settings> settings);

// Makes all these actors of the process look at their files now. It does not wait for them.
void reload_certificates();

}  // namespace troupe
