// Closed-loop clients that are actors, and ask the typed handle of a replicated actor.
#pragma once

#include <string>

#include "actors/replicated.h"
#include "tools/bench/load.h"

namespace troupe::bench {

struct put {
  std::string value;
};

// Like the machine for plain calls, it counts the writes and forgets them.
struct put_counter {
  using messages = types<put>;
  uint64_t count = 0;

  uint64_t on(const put& /*m*/) { return ++count; }
};

auto inspect(auto& f, put& m) { return troupe::fields(f, m.value); }
auto inspect(auto& f, put_counter& c) { return troupe::fields(f, c.count); }

// The same handler in an ordinary actor: what CAF itself allows.
replicated<put_counter> spawn_unreplicated(caf::actor_system& system);

measured run(const std::vector<replicated<put_counter>>& targets, const work& w);

}  // namespace troupe::bench

TROUPE_MESSAGE_TYPES(200, troupe::bench::put);
