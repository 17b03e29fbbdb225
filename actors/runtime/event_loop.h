// The event loop of one strand under the tuned scheduler of CAF 0.17: its sockets, and its quick
// actors that have mail.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "actors/runtime/wakeups.h"
#include "caf/io/network/default_multiplexer.hpp"

namespace troupe::runtime {

// Thread safe.
class event_loop final : public sleeper {
 public:
  using multiplexer = caf::io::network::default_multiplexer;

  // The middleman's, which CAF runs.
  explicit event_loop(multiplexer& of_middleman) : sockets_(of_middleman) {}
  // A further one. Its thread runs until stop().
  event_loop(caf::actor_system& system, std::string name);

  // Waits until its sockets are closed.
  void stop();

  multiplexer& sockets() { return sockets_; }
  // Takes a reference to the job. A post from another thread costs two system calls, so all jobs
  // that are ready share one.
  void push(caf::resumable* job);
  void wake() override;

 private:
  void run();

  const std::unique_ptr<multiplexer> own_;
  multiplexer& sockets_;
  const std::string name_;
  multiplexer::supervisor_ptr supervisor_;
  std::thread thread_;
  wakeups deferred_;
  std::mutex mutex_;
  std::vector<caf::intrusive_ptr<caf::resumable>> ready_, running_;
  bool posted_ = false;
};

// That of the strand, or of another if there are fewer. Null unless the scheduler is the tuned one.
event_loop* event_loop_of(caf::actor_system& system, size_t strand);

}  // namespace troupe::runtime
