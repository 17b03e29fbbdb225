// How far a program has handled the calls of each other actor, and the results that a
// caller may ask for again. Replicated state.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "../description/program_types.h"

namespace troupe {

class caller_table {
 public:
  // These decide which calls are handled, so all nodes and versions must have the same numbers.
  static constexpr size_t max_callers = 65'536;
  static constexpr uint64_t min_idle_ms = 7'200'000;  // before a caller may be forgotten
  // Beyond this size the oldest results are dropped. That changes the answer to a repeated call,
  // but never whether a call is handled.
  static constexpr size_t max_result_bytes = 64 << 20;

  // Two errors with the code `outcome_unknown`. The first stands for an answer that may have been a
  // value or an error, and the second for a value.
  static std::string lost_result();
  static std::string lost_value();

  // From now on the table forgets idle callers when it is full. That decides which calls are
  // handled, so the replicas must all begin at one log entry: a decision with
  // agreed_types::bounds_callers.
  void begin_forgetting(uint64_t now);

  enum class admission {
    admitted,
    full,       // the caller is new, and none of the others is idle
    forgotten,  // a caller that was forgotten may have sent these calls before
  };
  // A batch begins with `oldest`, the oldest call that its caller waits for. So the caller has the
  // results of earlier calls, which are dropped. `since` is as in call_batches::batch.
  admission begin_batch(uint64_t caller, uint64_t oldest, uint64_t since, uint64_t now);
  // The same for a batch that a leader has admitted already.
  void begin_admitted_batch(uint64_t caller, uint64_t oldest, uint64_t now);
  bool has_space_for(uint64_t caller) const {
    return size() < max_callers || callers_.contains(caller);
  }
  // Returns the result of a call that was already handled, or nullopt for a new call.
  std::optional<std::string> earlier_result(uint64_t caller, uint64_t id) const;
  void keep_result(uint64_t caller, uint64_t id, type_hash type, std::string result);

  size_t size() const { return callers_.size(); }
  // A summary for the state's digest, without results.
  std::string outline() const;

  // When the callers were last used, and which are forgotten. `inspect` leaves these out.
  std::string save_uses() const;
  bool load_uses(std::string_view bytes);
  // Converts the loaded results to this program's types. One that it cannot read counts as lost.
  void adopt(const translator& results);

  friend auto inspect(auto& f, caller_table& t) { return f(t.callers_); }

 private:
  struct record {
    uint64_t last = 0;
    std::map<uint64_t, std::pair<type_hash, std::string>> results;  // by the id of the call
    uint64_t used_at = 0;                                           // log time; see save_uses

    friend auto inspect(auto& f, record& r) { return f(r.last, r.results); }
  };

  admission admit_new(uint64_t since, uint64_t now);
  void drop_results(record& of, uint64_t before_id = UINT64_MAX);
  void drop_oldest_results(uint64_t newest);

  std::map<uint64_t, record> callers_;
  bool forgets_ = false;
  uint64_t forgotten_up_to_ = 0;  // the last use of any forgotten caller
  size_t result_bytes_ = 0;
};

}  // namespace troupe
