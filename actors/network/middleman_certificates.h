// Lets the certificates of CAF's OpenSSL module be renewed while the process runs: the module gets
// copies of its files (tls/pinned_files.h), and an actor keeps these current.
#pragma once

#include "caf/fwd.hpp"

namespace troupe {

// Makes the copies when the actor system starts, if `is_wanted` then, and changes the paths in
// `config`. The program may set the paths after this call.
void pin_openssl_files(caf::actor_system_config& config,
                       bool (*is_wanted)(const caf::actor_system_config&));

// Spawns the actor, unless the system has one already or has no copies.
void watch_openssl_files(caf::actor_system& system);

}  // namespace troupe
