// The front actor: what the handle of a program points to. It has a session with each of
// its groups: a program may spread its keys over several.
//
//   callers ──request──► intake ─► front ──propose, read──► server, or a peer_link to any member
//
// Each sender's thread encodes its request and leaves it in the intake (request_intake.h). The
// front passes it to the session of its group (front_session.h), and decides when bundles leave.
#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <mutex>

#include "actors/programs/sessions/front_session.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/answering.h"
#include "actors/runtime/wakeups.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

// A handle that is no front itself, but passes requests on to one.
class front_proxy {
 public:
  virtual ~front_proxy() = default;

  virtual const caf::actor& own_front() const = 0;
  // A handle like this one, with another front.
  virtual caf::actor with_front(caf::actor other) const = 0;
};

class front
    : public compat::intercepting<answering<caf::event_based_actor, raft_errc::shutting_down>> {
 public:
  using options = front_options;

  // How long the front waits for the outcome of one attempt. A server reports most failures sooner.
  static duration attempt_timeout(const core::timing& timing) {
    return std::max<duration>(4 * timing.election_timeout_max, std::chrono::seconds(2));
  }
  static caf::actor start(caf::actor_system& system, options o);

  front(caf::actor_config& config, options o);

  // Thread safe.
  const options& settings() const { return options_; }
  // Null if the front takes no such message. Thread safe.
  const request_kind* kind_of(const compat::content& message) const;
  // What `start` has made at the first call (waiting/read_watcher.h). Thread safe.
  const std::shared_ptr<void>& watcher(std::shared_ptr<void> (*start)(front& of)) {
    std::call_once(has_watcher_, [&] { watcher_ = start(*this); });
    return watcher_;
  }

  const char* name() const override { return "front"; }
  caf::behavior make_behavior() override;
  void on_exit() override;
  resume_result resume(compat::context* where, size_t max_messages) override;

 private:
  using base = intercepting;

  bool intercept(const compat::mail& mail, compat::context* where) override;
  // Later requests go into the mailbox, so they stay behind the exit message.
  void on_exit_enqueued() override { intake_.close(); }
  void on_tick(const tick& t);
  void advance();
  void take_requests(instant now);
  void sleep(wave_share::rest rest);

  std::shared_ptr<void> kept_;
  wave_share waves_;
  const options options_;
  const size_t groups_ = std::max<size_t>(options_.groups.size(), 1);
  request_intake intake_{groups_};
  reply_queue replies_;
  alarm wave_end_;
  runtime::wakeups deferred_;
  std::deque<front_session> sessions_;
  std::once_flag has_watcher_;
  std::shared_ptr<void> watcher_;
};

// Null unless the handle points to a `T` in this process, such as a front or a front_proxy.
template <class T>
T* local_actor(const caf::actor& handle) {
  return handle ? dynamic_cast<T*>(caf::actor_cast<caf::abstract_actor*>(handle)) : nullptr;
}

}  // namespace troupe
