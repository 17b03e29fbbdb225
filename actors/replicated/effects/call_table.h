// The calls between replicated actors: the outgoing calls whose responses this actor waits for, and
// how far it has applied the incoming calls of each caller. Replicated state.
#pragma once

#include <map>
#include <set>
#include <string>

#include "../types/own_entries.h"
#include "../types/program_types.h"

namespace troupe {

class call_table {
 public:
  // The largest size of a call or its result, so that a batch of them fits into a log entry.
  static constexpr size_t max_entry_bytes = 8 << 20;
  // The error `outcome_unknown`, which answers a call that was handled but whose result cannot be
  // returned.
  static std::string lost_result();

  // What a courier sends next: the oldest calls of some targets.
  struct batches {
    uint64_t identity = 0;  // the id by which targets know this actor; 0: it has none yet
    uint64_t now = 0;       // log time
    std::map<std::string, numbered_entries> of_target;

    friend auto inspect(auto& f, batches& b) { return f(b.identity, b.now, b.of_target); }
  };

  // -- as a caller --
  void add(const std::string& target, uint64_t id, std::string entry);
  batches oldest(const std::set<std::string>& except) const;
  // Removes the call `id` if it is the oldest call to `target`. Otherwise returns false, as for a
  // repeated response.
  bool finish(const std::string& target, uint64_t id);
  // Sets this actor's identity unless it has one. The identity must not change, since targets
  // recognize repeated calls by it.
  void identify(uint64_t identity) { identity_ = identity_ != 0 ? identity_ : identity; }
  size_t bytes() const { return bytes_; }

  // -- as a target --
  // Drops the kept results of the calls before `oldest`, the first call of a batch. A batch begins
  // with the oldest call that its caller waits for, so the caller has those results.
  void begin_batch(uint64_t caller, uint64_t oldest);
  // Returns the result of a call that was already applied, or nullopt for a new call.
  std::optional<std::string> earlier_result(uint64_t caller, uint64_t id) const;
  void keep_result(uint64_t caller, uint64_t id, type_hash type, std::string result);

  bool empty() const { return identity_ == 0 && pending_.empty() && callers_.empty(); }
  // A summary for the state's digest. Like agenda::outline, it leaves out the bytes of messages.
  std::string outline() const;
  // Converts the loaded calls and results from an earlier program's types to this program's.
  absl::Status adopt(const translator& messages, const translator& results);

  friend auto inspect(auto& f, call_table& t) { return f(t.identity_, t.pending_, t.callers_); }

 private:
  struct caller_record {
    uint64_t last = 0;
    // The results that the caller may ask for again, by the id of the call.
    std::map<uint64_t, std::pair<type_hash, std::string>> results;

    friend auto inspect(auto& f, caller_record& c) { return f(c.last, c.results); }
  };

  uint64_t identity_ = 0;
  std::map<std::string, std::map<uint64_t, std::string>> pending_;
  std::map<uint64_t, caller_record> callers_;
  size_t bytes_ = 0;
};

}  // namespace troupe
