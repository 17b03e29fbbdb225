// One run of an entity's handler. It changes nothing: what the handler asks for becomes an outcome.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <caf/error.hpp>

#include "../../programs/effects/timer_delay.h"
#include "../program/outcome.h"
#include "../program/shard_program.h"
#include "row_write.h"

namespace troupe::entity_detail {

class shard_draft;
class shard_store;

// Whether a shard has room for what a handler asks for.
class effect_limits {
 public:
  virtual ~effect_limits() = default;

  virtual bool is_full(queue_id calls, const entity_id& caller) const = 0;
  // No error if it takes a task.
  virtual caf::error check_task() const = 0;
};

// How the run of a handler has ended.
struct handled_message {
  enum class cause : uint8_t {
    handler,        // it has thrown or returned the error
    limit,          // Troupe refuses the write
    full_queue,     // too many calls wait for a shard that takes them
    stalled_queue,  // the same for one that does not
    rollout,        // the write needs a type or version that not all members have yet
    elsewhere,      // its handler still runs at an earlier leader
    harmful,        // its handler has hung or crashed a node
    doubted,        // its handler was running when two processes ended
    held,           // its handler has harmed a node with another message (handler_holds.h)
  };

  // Replaces all that the handler has done by the error. Does nothing if `why` is empty.
  void fail(cause by, caf::error why);
  bool has_failed_by(cause by) const { return error && failed_by == by; }
  bool is_suspect() const { return has_failed_by(cause::harmful) || has_failed_by(cause::doubted); }
  bool is_refused() const { return has_failed_by(cause::limit) || is_suspect(); }
  bool waits_for_members() const {
    return has_failed_by(cause::rollout) || has_failed_by(cause::elsewhere) ||
           has_failed_by(cause::held);
  }

  entity_outcome outcome;                   // with a whole state, in this program's types
  std::set<uint64_t> cancelled_tasks = {};  // by their ids in the agenda
  std::string result = {};
  caf::error error = {};
  cause failed_by = cause::handler;
  bool lacks_memory = false;  // the handler's error is std::bad_alloc
  row_changes rows = {};
  uint64_t window_ms = 0;              // as in outcome_maker::open_window
  bool has_discarded_changes = false;  // of an entity that was erased
  bool is_accepted_work = false;       // as in entity_write::set_accepted_work
  caf::error notice = {};  // of a response that has succeeded, and still needs an operator
};

// An outcome that changes nothing but ends the timer or response, if `m` is one.
handled_message without_effect(const addressed_message& m);
// The same with an error.
handled_message unhandled(const addressed_message& m, handled_message::cause by, caf::error why);

// No error if the state or row is within the limits.
caf::error check_state(const entity_type& type, std::string_view state);

// Returns nullopt if this program cannot decode the message.
std::optional<handled_message> run_handler(const shard_draft& shard, const effect_limits& limits,
                                           const addressed_message& m);
// The same with this handler, for a message that has passed the checks of its key and version.
std::optional<handled_message> run_handler(const shard_draft& shard, const effect_limits& limits,
                                           const addressed_message& m,
                                           const entity_handler& handler);
// As erased_state::read. `now` is the time for the handler.
bool run_read(const shard_store& store, log_time now, const message_entry& entry,
              std::string& result);
// The size by which a call counts against the limits.
size_t counted_size_of_call(const shard_program& program, std::string_view entry);
// Whether this is the error of work that was doubted.
bool is_doubt(std::string_view error);
// When work that has failed is tried again. `earlier_error` is that of the attempt before, if any.
next_attempt attempt_after(const handled_message& failed, std::string_view earlier_error,
                           log_time now);
// Makes a failed timer or response a timer of the agenda. Unless `is_failure`, no operator learns
// of it.
void retry_later(const shard_draft& shard, const addressed_message& m, handled_message& h,
                 bool is_failure);

class entity_write {
 public:
  // The entries of release 0.5.0 replay by these, so they never change.
  static constexpr uint64_t retry_ms = 10'000;
  // When a parked timer or response is due: never, unless an operator retries it.
  static constexpr uint64_t parked_due = timer_delay::longest_ms;
  // In one write, and for all targets, of which each has an equal share.
  static constexpr size_t max_waiting_calls = 1 << 17;
  static constexpr size_t bytes_per_call = 256;

  // Only a leader uses these two. The first is for work that waits for other members, and the
  // second for work that is doubted: by then the nodes that were killed should be back.
  static constexpr uint64_t wait_for_members_ms = 1000;
  static constexpr uint64_t retry_after_doubt_ms = 60'000;

  // All arguments must outlive it.
  entity_write(const shard_draft& shard, const effect_limits& limits, const addressed_message& m,
               const std::optional<std::string>& state, handled_message& into);

  // Nothing if the key is not stored.
  const std::optional<std::string>& state() const { return state_; }
  const addressed_message& message() const { return message_; }
  const entity_id& self() const { return message_.to; }
  const std::string& sender() const { return message_.from.key; }
  type_hash sender_type() const { return message_.from.type; }
  const shard_draft& shard() const { return shard_; }
  const shard_program& program() const;
  caf::error check_task() const { return limits_.check_task(); }
  log_time now() const;
  // Since the Unix epoch. Log time may be ahead of it.
  std::chrono::milliseconds calendar_time() const;
  uint64_t version() const;
  uint64_t type_version() const;
  // Whether this is a response to an entity that was erased. The key may have a new entity by now,
  // which the handler can neither see nor change.
  bool is_for_earlier_entity() const { return erased_.has_value(); }
  // A read counts against a limit, so this is not const.
  row_write& rows() const { return rows_; }

  // -- for the handler --

  // The id that the next timer or call will get.
  uint64_t next_id() const;
  // `is_readable` says whether the entry could be decoded again.
  uint64_t add_timer(timer_delay delay, std::string entry, bool is_readable);
  uint64_t add_call(const entity_id& to, std::string entry, bool is_readable);
  // The `caller` of a notification.
  entity_id notifier();
  // What the worker of the next task gets as its id.
  std::string next_task_id() const;
  uint64_t add_task(std::string entry, bool is_readable);
  bool cancel(uint64_t id);
  size_t cancel_tasks();
  void erase() { erases_ = true; }
  void open_window(uint64_t ms) { made_.window_ms = ms; }
  // The write goes on with work that the shard has accepted. Only the end of that work frees its
  // space, so the limits that keep new work out spare it.
  void set_accepted_work(bool is_accepted) { made_.is_accepted_work = is_accepted; }

  // -- after the handler --

  std::string& result() { return made_.result; }
  void fail(const caf::error& why);
  // A write has succeeded, and left this state.
  void finish(std::string state);

 private:
  void finish_for_earlier_entity(const std::string& state);
  caf::error check_callee(const entity_id& to) const;
  caf::error check_size_of_call(const entity_id& to, size_t counted, size_t bytes) const;
  bool cancel_timer(uint64_t id);
  std::map<uint64_t, uint64_t> pending_tasks(uint64_t first, uint64_t last) const;
  uint64_t hold(entity_effect effect, bool is_readable);
  void refuse(caf::error why, handled_message::cause by = handled_message::cause::limit);

  const shard_draft& shard_;
  const effect_limits& limits_;
  const addressed_message& message_;
  const std::optional<std::string>& state_;
  handled_message& made_;
  const std::optional<entity_id> erased_;  // has the empty key, which has no rows
  mutable row_write rows_{shard_, erased_ ? *erased_ : message_.to};
  std::set<uint64_t> cancelled_;
  uint64_t held_calls_ = 0;
  bool erases_ = false;
  caf::error refusal_;
  handled_message::cause refused_by_ = handled_message::cause::limit;
};

}  // namespace troupe::entity_detail
