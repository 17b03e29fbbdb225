// The outgoing calls whose responses a program waits for. Replicated state.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "../description/own_entries.h"
#include "../description/program_types.h"
#include "../description/value_size.h"
#include "life_table.h"

namespace troupe {

// What a courier asks the state.
struct wanted_calls {
  std::set<std::string> busy;     // targets to leave out
  std::set<std::string> failing;  // targets of which it wants to know whether calls still wait

  friend auto inspect(auto& f, wanted_calls& p) { return f(p.busy, p.failing); }
};

// What a courier sends next: the oldest calls of some targets.
struct call_batches {
  struct batch {
    uint64_t caller = 0;  // by which the target recognizes repeated calls
    uint64_t since = 0;   // none of the calls was made before this log time; 0: unknown
    numbered_entries calls = {};

    friend auto inspect(auto& f, batch& b) { return f(b.caller, b.since, b.calls); }
  };

  std::optional<identity_request> unnamed;  // if there is one, no batch may be sent
  std::map<std::string, batch> of_target = {};
  std::set<std::string> idle = {};  // those of wanted_calls::failing for which no call waits
  std::string problem = {};         // erased_state::problem, for the node's health
  bool takes_late_responses = false;

  friend auto inspect(auto& f, call_batches& b) {
    return f(b.unnamed, b.of_target, b.idle, b.problem, b.takes_late_responses);
  }
};

class call_table {
 public:
  // The largest size of a call or its result, so that a batch of them fits into a log entry.
  static constexpr size_t max_entry_bytes = 8 << 20;

  void add(const std::string& target, uint64_t id, std::string entry, uint64_t now);
  call_batches oldest(const wanted_calls& asked, const life_table& lives, uint64_t now) const;
  // Removes the call `id` if it is the oldest call to `target`. Otherwise returns false, as for a
  // repeated response.
  bool finish(const std::string& target, uint64_t id);
  // Removes and returns all calls to a target, which may never have got them.
  std::map<uint64_t, std::string> abandon(const std::string& target);
  // The calls up to `id` were finished without a response from the target.
  void note_abandoned(const std::string& target, uint64_t id) { abandoned_[target] = id; }
  // By target and id.
  const std::map<std::string, std::map<uint64_t, std::string>>& all() const { return pending_; }

  size_t bytes() const { return bytes_; }
  void count_by(const entry_cost& cost);
  bool empty() const { return pending_.empty(); }
  size_t count(const std::string& target) const;
  call_backlogs backlogs(uint64_t now) const;
  std::set<type_hash> types() const;
  // A summary for the state's digest. Like agenda::outline, it leaves out the bytes of messages.
  std::string outline() const;

  // Since when each target waits, and its last abandoned call. `inspect` leaves these out.
  std::string save_targets() const;
  bool load_targets(std::string_view bytes);
  // Converts the loaded calls from an earlier program's types to this program's.
  absl::Status adopt(const translator& messages);

  friend auto inspect(auto& f, call_table& t) { return f(t.pending_); }

 private:
  uint64_t caller_for(const std::string& target, uint64_t identity) const;
  uint64_t waiting_since(const std::string& target) const;

  std::map<std::string, std::map<uint64_t, std::string>> pending_;
  std::map<std::string, uint64_t> waiting_since_;  // when each target last had no call
  std::map<std::string, uint64_t> abandoned_;      // the id of the last abandoned call
  size_t bytes_ = 0;
  entry_cost cost_;
};

}  // namespace troupe
