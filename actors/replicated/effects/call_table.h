// The calls between replicated actors: those that this one waits for, and how far it has applied
// those of each caller. Replicated state.
#pragma once

#include <map>
#include <set>
#include <string>

#include "../types/own_entries.h"
#include "../types/program_types.h"

namespace troupe {

class call_table {
 public:
  // Of a call or its result, so that a batch of them fits into a log entry.
  static constexpr size_t max_entry_bytes = 8 << 20;
  // In place of a result that cannot be given, of a call that was handled.
  static std::string lost_result();

  // What a courier sends next: the oldest calls of some targets.
  struct batches {
    uint64_t identity = 0;  // by which targets know this actor; 0: it has none yet
    uint64_t now = 0;       // log time
    std::map<std::string, numbered_entries> of_target;

    friend auto inspect(auto& f, batches& b) { return f(b.identity, b.now, b.of_target); }
  };

  // -- as a caller --
  void add(const std::string& target, uint64_t id, std::string entry);
  batches oldest(const std::set<std::string>& except) const;
  // False unless it is the oldest call to that target, as when a response is repeated.
  bool finish(const std::string& target, uint64_t id);
  // The first one stays.
  void identify(uint64_t identity) { identity_ = identity_ != 0 ? identity_ : identity; }
  size_t bytes() const { return bytes_; }

  // -- as a target --
  // A batch begins with the oldest call that its caller waits for.
  void begin_batch(uint64_t caller, uint64_t oldest);
  // Nothing for a call that is new.
  std::optional<std::string> earlier_result(uint64_t caller, uint64_t id) const;
  void keep_result(uint64_t caller, uint64_t id, type_hash type, std::string result);

  bool empty() const { return identity_ == 0 && pending_.empty() && callers_.empty(); }
  // Without the bytes of messages, as agenda::outline.
  std::string outline() const;
  // After loading: converts what an earlier program has stored.
  absl::Status adopt(const translator& messages, const translator& results);

  friend auto inspect(auto& f, call_table& t) { return f(t.identity_, t.pending_, t.callers_); }

 private:
  struct caller_record {
    uint64_t last = 0;
    std::map<uint64_t, std::pair<type_hash, std::string>> results;  // that it may ask for again

    friend auto inspect(auto& f, caller_record& c) { return f(c.last, c.results); }
  };

  uint64_t identity_ = 0;
  std::map<std::string, std::map<uint64_t, std::string>> pending_;
  std::map<uint64_t, caller_record> callers_;
  size_t bytes_ = 0;
};

}  // namespace troupe
