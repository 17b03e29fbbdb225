// What the handlers of a program have asked for: outputs, timers, calls, jobs, and
// monitors of clients. Replicated state, like the actor's own.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "../../../proto/ids.h"
#include "../description/agreed_types.h"
#include "../description/handler_checksum.h"
#include "../sessions/snapshot_section.h"
#include "call_table.h"
#include "caller_table.h"
#include "client_table.h"
#include "job_table.h"
#include "life_table.h"
#include "timer_delay.h"
#include "timer_table.h"

namespace troupe {

// For times at which something is due, where 0 means never.
inline log_time earlier_of(log_time a, log_time b) { return !a || (b && b < a) ? b : a; }

// The next few outputs, which are all of one life.
struct output_batch {
  std::optional<identity_request> unnamed;  // if there is one, `life` is not valid
  uint64_t life = 0;
  numbered_entries outputs = {};

  friend auto inspect(auto& f, output_batch& b) { return f(b.unnamed, b.life, b.outputs); }
};

class agenda {
 public:
  // When outputs or timers reach their bound, writes are answered `busy`. Calls and notices each
  // have the same bound as outputs. The bounds decide what is applied, so all nodes and versions
  // must have the same numbers. In a log of outcomes the leader has its own bounds.
  static constexpr size_t max_output_bytes = 64 << 20, max_timer_bytes = 1 << 30;

  // Each add_ function returns the id after last_id().
  uint64_t last_id() const { return last_id_; }
  void skip_ids(uint64_t up_to) { last_id_ = std::max(last_id_, up_to); }
  uint64_t add_output(std::string entry);
  uint64_t add_timer(log_time due, std::string entry);
  uint64_t add_call(const std::string& target, std::string entry);
  uint64_t add_job(std::string entry);
  std::string take_job(uint64_t id) { return jobs_.take(id); }
  bool cancel_timer(uint64_t id) { return timers_.take(id).has_value(); }
  std::optional<std::string> take_timer(uint64_t id) { return timers_.take(id); }
  uint64_t ms_of(timer_delay delay) const {
    return required_ >= cluster_version::agenda_rules ? delay.ms : delay.wrapped_ms;
  }
  bool is_too_large_for_call(const std::string& entry) const {
    return cost_.size_of(entry) > call_table::max_entry_bytes;
  }

  const timer_table& timers() const { return timers_; }
  const job_table& jobs() const { return jobs_; }
  const call_table& calls() const { return calls_; }
  const caller_table& callers() const { return callers_; }
  call_table& calls() { return calls_; }
  caller_table& callers() { return callers_; }
  handler_checksum& checksum() { return checksum_; }
  life_table& lives() { return lives_; }
  client_table& clients() { return clients_; }
  const client_table& clients() const { return clients_; }

  bool is_full() const { return holds_timers_back() || timers_.bytes() >= max_timer_bytes; }
  // Whether calls from other actors are accepted. This actor's own pending calls may reach twice
  // their bound here, so that two actors that are full of calls to each other do not deadlock.
  bool takes_calls() const {
    return std::max({output_bytes_, clients_.bytes(), calls_.bytes() / 2}) < max_output_bytes &&
           timers_.bytes() < max_timer_bytes;
  }
  // While calls are paused, the actor neither sends nor handles one. So backups of actors that are
  // all paused agree on what was handled. The pause ends after `ms`, unless it is renewed. Returns
  // the entry at which it began, which is `at` if there was none.
  uint64_t pause_calls(uint64_t ms, log_index at);
  bool pauses_calls() const { return pause_.until != 0; }
  log_time end_of_pause() const { return log_time(pause_.until); }

  // The old cluster may have done what its data still has as pending, and a copy for staging must
  // not reach the services of production. So after a restore, timers, tasks, outputs and calls to
  // other actors are held until an operator releases them.
  bool is_held() const { return hold_ != hold_state::released; }
  void set_held(bool is_on) { hold_ = is_on ? hold_state::held : hold_state::released; }
  // The first leader of a new cluster decides, since one of a release before 0.8.0 holds nothing,
  // and a replay must fire the timers that it has fired. Later calls change nothing.
  void decide_hold(bool is_on) {
    if (hold_ == hold_state::undecided) set_held(is_on);
  }

  const std::map<uint64_t, std::string>& outputs() const { return outputs_; }
  bool cancel_output(uint64_t id);
  output_batch outputs_after(uint64_t id) const;
  void acknowledge(uint64_t up_to);

  log_time now() const { return log_time(now_); }
  void set_time(log_time now);
  // When the next timer fires, a client session expires or a pause ends; 0 if there is none.
  log_time due() const;
  // Removes the earliest timer that is due, if any, and returns its entry.
  std::optional<std::string> take_due();

  // A new cluster continues from this state after log index `last`. The ids are raised so that they
  // stay above those that the old cluster has handed out, unless the old cluster has called
  // spread_ids() since.
  void begin_life(uint64_t last);
  // Moves the ids, once, to a range that no other group has.
  void spread_ids(uint64_t random);
  // Records that an entry was applied which needs this version. The state then depends on that
  // version too, and a member without it must not load its snapshots.
  void require(cluster_version v) { required_ = std::max(required_, v); }
  cluster_version required_version() const;
  // Takes on the rules of a decision's cluster version, and counts all sizes by its types.
  void follow(const agreed_types& agreed, const program_types& own);

  pending_types pending() const;
  // A summary for the state's digest: ids, due times and types. The bytes of messages are left out,
  // since equal messages may be encoded differently.
  byte_pieces outline() const;
  // Converts all loaded entries from the types of the program that saved them (`written`) to this
  // program's (`own`).
  absl::Status adopt(const program_types& written, const program_types& own);
  // After that, if there are jobs: a snapshot has its jobs among the timers.
  void separate_jobs();

 private:
  friend struct agenda_layout;  // saves and loads it (snapshot_layout.cc)

  enum class hold_state : uint8_t { released, undecided, held };
  struct call_pause {
    uint64_t began_at = 0, until = 0;  // a log index and a log time

    friend auto inspect(auto& f, call_pause& p) { return f(p.began_at, p.until); }
  };

  static constexpr uint64_t least_spread_id = uint64_t{1} << 48;

  // No timer fires while outputs, notices or calls are at their bound, since its handler could add
  // more of them.
  bool holds_timers_back() const {
    return std::max({output_bytes_, clients_.bytes(), calls_.bytes()}) >= max_output_bytes;
  }
  bool has_calls_or_clients() const;
  log_time timer_due() const;

  uint64_t now_ = 0, last_id_ = 0;
  std::map<uint64_t, std::string> outputs_;
  timer_table timers_;
  job_table jobs_;
  call_table calls_;
  caller_table callers_;
  client_table clients_;
  life_table lives_;
  cluster_version required_ = cluster_version::none;
  call_pause pause_;
  hold_state hold_ = hold_state::released;
  // These are not saved.
  size_t output_bytes_ = 0;
  entry_cost cost_;
  handler_checksum checksum_;
};

}  // namespace troupe
