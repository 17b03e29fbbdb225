// An actor system without threads and in virtual time: nothing happens outside these calls.
#pragma once

#include <chrono>
#include <deque>
#include <memory>
#include <optional>

#include "caf/actor_clock.hpp"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/resumable.hpp"

namespace troupe::compat {

class virtual_system {
 public:
  using instant = std::chrono::steady_clock::time_point;

  // `config` must outlive it.
  explicit virtual_system(caf::actor_system_config& config);
  ~virtual_system();
  virtual_system(const virtual_system&) = delete;
  virtual_system& operator=(const virtual_system&) = delete;

  caf::actor_system& system();

  // The actors that have messages.
  std::deque<caf::resumable*>& jobs();
  bool has_job() { return !jobs().empty(); }
  // The first job handles one message.
  void run_once();
  // Does all that can happen without time passing.
  void run() {
    while (has_job()) run_once();
  }
  // Lets every actor exit that was told to. Call it before the objects that actors use are
  // destroyed.
  void drain();

  instant now() { return system().clock().now(); }
  std::optional<instant> next_timeout();
  // Moves time to the next timeout, and triggers that. False: there is none.
  bool trigger_timeout();
  // The first triggers the timeouts on the way, and the second none.
  void advance_time(instant::duration by);
  void set_time(instant to);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace troupe::compat
