#include "actors/runtime/loop_broker.h"

#include "caf/actor_system.hpp"
#include "caf/io/middleman.hpp"

#if TROUPE_CAF_1

namespace troupe::runtime {

bool runs_quick_actors_in_loop(caf::actor_system& system) {
  return compat::loop_for_quick_actors(system) != nullptr;
}

bool has_several_loops(caf::actor_system& /*system*/) { return false; }

caf::io::network::multiplexer& sockets_of_strand(caf::actor_system& system) {
  return system.middleman().backend();
}

}  // namespace troupe::runtime

#else

#include <fcntl.h>

#include <thread>
#include <utility>

#include "actors/runtime/event_loop.h"

namespace troupe::runtime {

bool runs_quick_actors_in_loop(caf::actor_system& system) {
  return event_loop_of(system, 0) != nullptr;
}

bool has_several_loops(caf::actor_system& system) {
  return event_loop_of(system, 0) != event_loop_of(system, 1);
}

caf::io::network::multiplexer& sockets_of_strand(caf::actor_system& system) {
  auto* loop = event_loop_of(system, compat::strand_scope::current());
  return loop != nullptr ? loop->sockets() : system.middleman().backend();
}

loop_broker::loop_broker(caf::actor_config& config)
    : compat::broker(config), loop_(event_loop_of(home_system(), strand)) {}

// In its own thread, the broker runs after the quick actors, so their messages share a packet.
void loop_broker::enqueue(caf::mailbox_element_ptr mail, compat::context* where) {
  auto* const loop = loop_.load();
  if (loop == nullptr) return broker::enqueue(std::move(mail), where);
  const bool is_here = std::this_thread::get_id() == loop->sockets().thread_id();
  // NOLINTNEXTLINE(bugprone-parent-virtual-call): the parent's knows only the middleman's loop
  caf::scheduled_actor::enqueue(std::move(mail), is_here ? &loop->sockets() : nullptr);
}

void loop_broker::move_to_strand(size_t target, caf::io::connection_handle socket) {
  if (event_loop_of(home_system(), target) == loop_) return;
  halt(socket);
  next_strand_ = target;
}

// The mailbox is not blocked during the move, so no sender schedules the broker meanwhile.
caf::resumable::resume_result loop_broker::resume(compat::context* where, size_t max_messages) {
  if (const auto target = std::exchange(next_strand_, std::nullopt); target && leave_loop(*target))
    return awaiting_message;
  if (moving_) {
    const auto socket = moving_->hdl();
    add_scribe(std::exchange(moving_, nullptr));
    use_socket(socket);
  }
  // NOLINTNEXTLINE(bugprone-parent-virtual-call): as above
  return caf::scheduled_actor::resume(where, max_messages);
}

// A scribe is bound to its loop, and closes its descriptor. Without a second one the broker stays.
bool loop_broker::leave_loop(size_t target) {
  if (num_connections() == 0) return false;
  const auto socket = connections().front();
  const int copy = ::fcntl(static_cast<int>(socket.id()), F_DUPFD_CLOEXEC, 0);
  if (copy < 0) {
    trigger(socket);
    return false;
  }
  take(socket)->set_parent(nullptr);
  auto* const loop = event_loop_of(home_system(), target);
  moving_ = loop->sockets().new_scribe(copy);
  strand = target;
  loop_ = loop;
  intrusive_ptr_add_ref(ctrl());
  loop->push(this);
  return true;
}

}  // namespace troupe::runtime

#endif
