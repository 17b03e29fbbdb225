#include "actors/protocol/messages/placement.h"

#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/system.h"

namespace troupe {

std::shared_ptr<runtime::thread_pool> pool_of(caf::actor_system& system, size_t threads,
                                              std::string name) {
  if (!compat::has_threads(system)) return nullptr;
  return std::make_shared<runtime::thread_pool>(
      system, threads, [&system] { return lifetime::hold(system); }, std::move(name));
}

placement as_pool(caf::actor_system& system, placement where) {
  if (where.own_thread && !where.pool) where.pool = pool_of(system, 1);
  return where;
}

}  // namespace troupe
