// The blocking threads of one simulated process, in virtual time.
//
// Each is a real thread, but runs only within a step of one actor, which waits until the thread
// blocks again. So the seed still decides every order, and a pause of the process stops them too.
#pragma once

#include <condition_variable>
#include <list>
#include <memory>
#include <mutex>
#include <thread>

#include "actors/hosts/admin_threads.h"
#include "caf/event_based_actor.hpp"

namespace troupe::sim {

class virtual_threads final : public detail::admin_threads {
 public:
  explicit virtual_threads(caf::actor_system& system);

  // The process ends. Each thread is unwound by an exception where it would block next.
  void kill();

  absl::Status launch(caf::actor_system& system, const char* name,
                      std::function<void()> run) override;
  instant now() const override { return system_.clock().now(); }
  void block_for(duration time) override;
  std::optional<admin_reply> ask(const peer_actor& host, admin_request request,
                                 duration timeout) override;

 private:
  struct thread_state {
    std::condition_variable resumed;
    bool has_ended = false;
    std::jthread thread;
  };
  using thread_ptr = std::shared_ptr<thread_state>;

  caf::event_based_actor& self() const;
  std::function<void()> resumer_of(const thread_ptr& t);
  void resume(const thread_ptr& t);
  void await_turn(thread_state& t);
  void end_turn();
  void block();

  caf::actor_system& system_;
  caf::actor actor_;  // null once the process is killed
  std::list<thread_ptr> threads_;
  std::mutex mutex_;
  std::condition_variable blocked_;
  thread_ptr running_;  // null: the simulation itself
};

}  // namespace troupe::sim
