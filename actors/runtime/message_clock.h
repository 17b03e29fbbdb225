// The clock of the tuned scheduler on CAF 0.17. CAF's own wakes its thread for each delayed
// message, and a host of groups sends thousands in a second. This one does so only for a message
// that is due before all others, and those that are due together share their wake-ups (wakeups.h).
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "actors/runtime/wakeups.h"
#include "caf/actor_system.hpp"
#include "caf/detail/thread_safe_actor_clock.hpp"

namespace troupe::runtime {

// Thread safe. It keeps the messages to actors between start() and stop(); `others` gets the rest.
// The base class is only what a coordinator's clock() must return.
class message_clock final : public caf::detail::thread_safe_actor_clock {
 public:
  explicit message_clock(caf::actor_clock& others) : others_(others) {}

  void start(caf::actor_system& system);
  // Drops the messages that are not due yet.
  void stop();

  void schedule_message(time_point at, caf::strong_actor_ptr to,
                        caf::mailbox_element_ptr mail) override;
  void cancel_all() override;

  void schedule_message(time_point at, caf::group to, caf::strong_actor_ptr from,
                        caf::message content) override {
    others_.schedule_message(at, std::move(to), std::move(from), std::move(content));
  }
  void set_ordinary_timeout(time_point at, caf::abstract_actor* self, caf::atom_value type,
                            uint64_t id) override {
    others_.set_ordinary_timeout(at, self, type, id);
  }
  void set_multi_timeout(time_point at, caf::abstract_actor* self, caf::atom_value type,
                         uint64_t id) override {
    others_.set_multi_timeout(at, self, type, id);
  }
  void set_request_timeout(time_point at, caf::abstract_actor* self, caf::message_id id) override {
    others_.set_request_timeout(at, self, id);
  }
  void cancel_ordinary_timeout(caf::abstract_actor* self, caf::atom_value type) override {
    others_.cancel_ordinary_timeout(self, type);
  }
  void cancel_request_timeout(caf::abstract_actor* self, caf::message_id id) override {
    others_.cancel_request_timeout(self, id);
  }
  void cancel_timeouts(caf::abstract_actor* self) override { others_.cancel_timeouts(self); }

 private:
  using messages =
      std::multimap<time_point, std::pair<caf::strong_actor_ptr, caf::mailbox_element_ptr>>;

  void run();
  messages await_due();

  caf::actor_clock& others_;
  std::mutex mutex_;
  std::condition_variable changed_;
  // Messages are destroyed without the mutex: the last handle of an actor runs its destructor.
  messages waiting_;
  bool running_ = false;
  std::thread thread_;
};

}  // namespace troupe::runtime
