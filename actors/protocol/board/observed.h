// The board of one node: its actors post what they know, and any thread can read it without asking
// an actor. Threads also leave their waits and listeners here for the herald (herald.h).
//
// The number of waits is bounded, because nobody knows how much a closure holds. With a kilobyte
// for each, the waits hold 4 MiB at most.
//
// Thread safe. A post takes one lock for a few assignments. It calls nobody, and wakes the herald
// only when somebody waits, or when role, life, leader or lease changed.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include <absl/functional/any_invocable.h>
#include <caf/actor_addr.hpp>

#include "../../../proto/trace.h"
#include "measurements.h"
#include "metrics.h"
#include "tracer.h"

namespace troupe {

// How a wait ended. `busy`: it was refused, because too many others wait.
enum class waited : uint8_t { ok, timed_out, shutting_down, busy };

std::string_view to_string(waited how);

// Judges the metrics. It must not throw, and is called often.
using condition = std::function<bool(const metrics&)>;

// Fulfils the future of a wait, once. The herald and the watchdog may both try.
struct future_wait {
  void end(waited how) {
    if (!ended.exchange(true)) fulfil(how);
  }
  std::function<void(waited)> fulfil;
  std::atomic<bool> ended = false;
};
struct wait_timeout {
  duration after;
  std::weak_ptr<future_wait> of;
};

class observed {
 public:
  static constexpr size_t most_waits = 4096;
  static constexpr size_t most_listeners = 256;

  struct wait {
    condition holds;
    duration patience;  // from the moment that the herald takes it
    absl::AnyInvocable<void(waited)> done;
    bool exempt = false;  // from most_waits: the watchdog's one
  };
  // Called first with the present metrics, then after each change of role, leader, lease or life,
  // and at other times. Two changes in quick succession may make one call. It must not throw.
  using listener = absl::AnyInvocable<void(const metrics&)>;

  explicit observed(node_id id = {}, const tracing_options& tracing = {},
                    std::string group_name = {})
      : group_name_(std::move(group_name)),
        tracer_(tracing.sink ? std::make_unique<tracer>(id, tracing) : nullptr) {
    facts_.id = id;
  }

  // -- for the node's actors --------------------------------------------------------------------

  // `change` gets the metrics to change, under the lock. After the node has ended, a post does
  // nothing.
  template <class Change>
  void post(Change&& change) {
    std::unique_lock lock(mutex_);
    if (closed_) return;
    const summary before(facts_);
    change(facts_);
    if (!awake_ && (open_ > 0 || !(before == summary(facts_)))) wake(lock);
  }
  // Entries up to here are committed. Posted before the machine applies them, which may take long.
  void post_committed(log_index index);
  // The actor that leads on this node; empty when the leadership is over.
  void post_leader(caf::actor_addr leader);
  // For problem_slot. The key 0 is that of raft::report_problem.
  uint64_t new_problem_key() { return ++last_problem_key_; }
  void post_problem(uint64_t key, std::string text);
  // What they count without a post.
  measurements& measured() { return measured_; }
  // Null without a sink. Where the level `debug` is removed at compile time, so are the spans.
  tracer* tracing() const { return trace::compiled(trace::level::debug) ? tracer_.get() : nullptr; }
  // Says why the node ends; the first reason stays.
  void fail(raft_errc why, std::string text);

  // -- for any thread ---------------------------------------------------------------------------

  metrics get() const;
  // What `of` makes of the metrics, under the lock. A copy of them all takes microseconds.
  template <class Function>
  auto read(Function&& of) const {
    const std::lock_guard lock(mutex_);
    return std::invoke(of, facts_);
  }
  const std::string& group_name() const { return group_name_; }  // empty at a plain node
  const measurements& measured() const { return measured_; }
  // Facts of them that are asked for with each request.
  bool disk_full() const { return read(&metrics::disk_full); }
  std::optional<std::chrono::seconds> time_offset() const;
  caf::actor_addr leader() const;
  // Whether the node has stopped taking requests.
  bool ended() const;
  // Why it has: what failed, or shutting_down.
  raft_errc why_ended() const;
  // `done` is called once: by the herald or, when the node has ended or too many wait, before this
  // call returns. It must not throw.
  void when(wait w);
  // The same for a function that only fulfils a future. It times out even while the herald is held
  // up by a callback.
  void fulfil_when(condition holds, duration patience, std::function<void(waited)> fulfil);
  // The herald calls the listener until the node has ended. Any code but `none` means that it never
  // will: too many listen (`busy`), or the node has ended.
  raft_errc follow(listener l);

  // -- for the herald ---------------------------------------------------------------------------

  struct news {
    metrics facts;
    std::vector<wait> waits;  // new ones
    std::vector<listener> listeners;
  };
  // From now on the board calls `rouse` from any thread when there are news to take; at once if
  // there are.
  void attend(std::function<void()> rouse);
  news take();
  // So many waits were answered. While others are left, each post wakes the herald.
  void answered(size_t count);
  // The node has ended: the board does not change any more.
  news close();
  std::atomic<bool> calling_back = false;
  // Tells the watchdog. Set before any wait.
  std::function<void(wait_timeout)> watch_timeout = [](const wait_timeout&) {};

 private:
  // The changes that listeners are called for.
  struct summary {
    explicit summary(const metrics& m)
        : role(m.role), life(m.life), leader(m.leader), leased(m.lease) {}
    node_role role;
    node_life life;
    leader_id leader;
    bool leased;
    bool operator==(const summary&) const = default;
  };

  void wake(std::unique_lock<std::mutex>& lock);
  news take_locked();
  raft_errc why_ended_locked() const;

  const std::string group_name_;
  const std::unique_ptr<tracer> tracer_;
  measurements measured_;
  mutable std::mutex mutex_;
  metrics facts_;
  caf::actor_addr leader_;
  std::map<uint64_t, std::string> problems_;
  std::atomic<uint64_t> last_problem_key_ = 0;
  bool closed_ = false;
  std::vector<wait> waits_;
  std::vector<listener> listeners_;
  size_t open_ = 0;       // waits, here and at the herald
  size_t listening_ = 0;  // listeners, likewise
  bool awake_ = true;     // the herald will come; without one nobody needs to be woken
  std::function<void()> rouse_;
};

// The code for a wait that ended like this.
raft_errc code_of(waited how, const observed& board);

}  // namespace troupe
