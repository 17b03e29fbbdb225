#include "actors/runtime/compat/io.h"

#include <algorithm>

#include "caf/actor_system_config.hpp"
#include "caf/io/middleman.hpp"

namespace troupe::compat {

#if TROUPE_CAF_1

// Of two modules of one kind CAF keeps the later.
void load_middleman(caf::actor_system_config& config) {
  caf::io::middleman::init_global_meta_objects();
  if (config.custom_options().qualified_name_lookup("caf.middleman.workers") == nullptr)
    config.load<caf::io::middleman>();
}

#else

// Of two modules of one kind CAF keeps the later.
void load_middleman(caf::actor_system_config& config) {
  auto& modules = config.load<caf::io::middleman>().module_factories;
  std::ranges::rotate(modules, std::prev(modules.end()));
}

#endif

}  // namespace troupe::compat
