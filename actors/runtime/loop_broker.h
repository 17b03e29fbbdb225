// A broker that runs together with the quick actors of its strand, if the scheduler is the tuned
// one of CAF 0.17.
//
// CAF wakes the event loop at once for a message from another thread. The loop then preempts the
// sender, and sends a packet for the first of the many answers that one sync has released.
#pragma once

#include <optional>

#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/broker.h"
#include "caf/io/network/multiplexer.hpp"
#include "caf/io/scribe.hpp"

namespace troupe::runtime {

bool runs_quick_actors_in_loop(caf::actor_system& system);
// Whether any strand has an event loop beside the middleman's.
bool has_several_loops(caf::actor_system& system);
// For the sockets of the current strand, and as the context in which its brokers are spawned.
caf::io::network::multiplexer& sockets_of_strand(caf::actor_system& system);

#if TROUPE_CAF_1

class loop_broker : public compat::broker {
 public:
  using broker::broker;

 protected:
  void move_to_strand(size_t /*strand*/, caf::io::connection_handle /*socket*/) {}
  virtual void use_socket(caf::io::connection_handle socket) = 0;
};

#else

class event_loop;

class loop_broker : public compat::broker, public compat::quick_actor {
 public:
  explicit loop_broker(caf::actor_config& config);

  using broker::enqueue;
  void enqueue(caf::mailbox_element_ptr mail, compat::context* where) override;
  resume_result resume(compat::context* where, size_t max_messages) override;

 protected:
  // Stops reading, and moves before the next message. Call it while handling the data of `socket`,
  // which is the broker's only one and has no unsent bytes.
  void move_to_strand(size_t target, caf::io::connection_handle socket);
  // After a move the socket has a new handle, and reads nothing until it is configured.
  virtual void use_socket(caf::io::connection_handle socket) = 0;

 private:
  bool leave_loop(size_t target);

  std::atomic<event_loop*> loop_;  // null under another scheduler
  std::optional<size_t> next_strand_;
  caf::io::scribe_ptr moving_;
};

#endif

}  // namespace troupe::runtime
