// What the config of an actor system needs for nodes that talk over TCP (remote.h).
#pragma once

#include <caf/fwd.hpp>

#include "core/timing.h"

namespace troupe {

// Does what `prepare` (node.h) does, and loads CAF's middleman unless the program loads one, before
// or after this call. With the options for middleman-tls and its certificates, the system also
// gets CAF's OpenSSL module. It changes no other setting. `timing` is unused: each node has its
// own.
void prepare_remote(caf::actor_system_config& config, const core::timing& timing = {});

// For the network middleman-tls. CAF's OpenSSL module aborts the process if it reads its files
// while they are renewed. After this call it gets checked copies, which follow the files from the
// start of a node or client on. The option `--troupe.network=middleman-tls` implies it.
void allow_openssl_renewal(caf::actor_system_config& config);

// For a program whose main work is its nodes. Runs their quick actors in the threads of
// their sockets (runtime/tuned_scheduler.h), and sets CAF's threads, throughput and polling for low
// latency. Later settings override these. A host_config has all of this, but at least four workers.
void tune(caf::actor_system_config& config);

}  // namespace troupe
