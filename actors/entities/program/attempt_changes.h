// The payload and the result of shard_request::task_attempts.
#pragma once

#include <set>
#include <vector>

#include "actors/entities/program/outcome.h"

namespace troupe::entity_detail {

// What a courier logs of an attempt, apart from its result.
struct attempt_change {
  enum class kind : uint8_t {
    begins = 0,     // the worker gets it only if the receipt allows that
    goes_on = 1,    // although its courier no longer leads
    not_begun = 2,  // it has never reached the worker
    abandoned = 3,  // it has, but its host waits for it no longer
    crashed = 4,    // the process or the worker has crashed during it
    lost = 5,       // the same for a suspect that has not run alone
    hangs = 6,      // after its timeout, and its worker can take no other task
  };

  uint64_t agenda_id = 0, failed_attempts = 0;  // as in due_task
  attempt_id attempt = {};
  kind what = kind::begins;

  bool operator==(const attempt_change&) const = default;
  friend auto inspect(auto& f, attempt_change& c) {
    return f(c.agenda_id, c.failed_attempts, c.attempt, c.what);
  }
};

struct attempt_changes {
  // For so long a leader waits to hear of an attempt that an earlier leader has begun.
  static constexpr uint64_t lease_ms = 3000;

  std::vector<attempt_change> all;
  bool has_all_hosts = true;  // each voter of the shard is up, and has its workers
  friend auto inspect(auto& f, attempt_changes& c) { return f(c.all, c.has_all_hosts); }
};

struct attempt_receipt {
  std::set<uint64_t> refused;       // tasks whose attempt must not begin, or should stop
  std::set<type_hash> paused = {};  // types that wait after a crash
  friend auto inspect(auto& f, attempt_receipt& r) { return f(r.refused, r.paused); }
};

}  // namespace troupe::entity_detail
