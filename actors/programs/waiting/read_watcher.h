// Repeats reads whenever what they read may have changed, and tells their waiters each new
// answer. Every answer is that of an ordinary linearizable read, so a missed hint only delays it.
//
//   waiters ─► read_watcher ─ reads ─► a front of its own ─► the leader
//                    └────── polls ─► a replica's change_ring
#pragma once

#include <memory>

#include "actors/programs/waiting/watched_reads.h"
#include "caf/actor.hpp"

namespace troupe {

// Thread safe. The waiter ends with the last copy of the result, but may still get one answer.
//
// `group` is a position among the groups of `front`.
// Its first waiter starts a read_watcher actor, in which `then` runs. When the front exits, each
// waiter gets `shutting_down`.
std::shared_ptr<void> add_waiter(const caf::actor& front, size_t group, watched_read read,
                                 watched_reads::callback then);

}  // namespace troupe
