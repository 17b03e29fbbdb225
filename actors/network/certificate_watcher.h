// Reloads TLS files that have changed.
#pragma once

#include <memory>

#include "actors/network/tls/tls.h"
#include "caf/fwd.hpp"

namespace troupe {

// Spawns an actor that refreshes `settings` every second, until they or the system are destroyed.
// It has its own thread, because the disk may hang.
void spawn_certificate_watcher(caf::actor_system& system, std::weak_ptr<tls_settings> settings);

// Makes all these actors of the process look at their files now. It does not wait for them.
void reload_certificates();

}  // namespace troupe
