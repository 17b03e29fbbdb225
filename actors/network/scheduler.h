// CAF's scheduler, but quick actors run in the thread of the sockets. A program opts in with `tune`
// (actors/remote.h).
//
//   CAF alone   socket ─► event loop ═wake═► server, leader ═wake═► event loop ─► socket
//   here        socket ─► event loop: server, leader ─► socket
//
// To wake another thread often costs more than all that it has to do. So quick actors (as_actor.h)
// run where their mail from the network is, and their mail from other threads, such as the log
// store's, comes there too. All other actors run on the scheduler's threads.
#pragma once

#include "caf/io/network/default_multiplexer.hpp"
#include "caf/policy/work_stealing.hpp"
#include "caf/scheduler/coordinator.hpp"

namespace troupe {

class scheduler final : public caf::scheduler::coordinator<caf::policy::work_stealing> {
 public:
  using coordinator::coordinator;

  // What caf::actor_system_config::load calls.
  static caf::actor_system::module* make(caf::actor_system& system, caf::detail::type_list<>);

 protected:
  void start() override;
  void enqueue(caf::resumable* job) override;

 private:
  caf::io::network::default_multiplexer* loop_ = nullptr;  // null: all actors run here
};

}  // namespace troupe
