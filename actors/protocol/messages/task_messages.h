// What the task runner of a host and the task couriers of its shards say to each other
// (actors/entities/tasks/).
#pragma once

#include <map>
#include <memory>
#include <string>

#include <caf/actor_addr.hpp>

#include "../../../proto/ids.h"
#include "wire.h"

namespace troupe::entity_detail {

struct task_attempt;
struct task_worker;
using ::troupe::stays_in_process;  // NOLINT(misc-unused-using-decls): for ADL (wire.h)
using attempt_ptr = std::shared_ptr<const task_attempt>;

// -- to the runner --

struct serve_worker {
  std::shared_ptr<const task_worker> worker;
};
struct add_courier {
  caf::actor_addr courier;
};
// Tasks of this type have waited for a while, since the host has no working worker.
struct tasks_wait {
  uint32_t type = 0;
};
struct attempt_order {
  enum class kind : uint8_t {
    offer,     // it gets a `turn` when the worker has room
    begin,     // the log has it
    withdraw,  // it is not to begin, or should stop; only a `late_result` may follow
  };

  kind what = kind::offer;
  attempt_ptr attempt;
};
// From a thread that has run a function.
struct worker_result {
  attempt_ptr attempt;
  uint64_t run = 0;
  std::string result;  // empty: the worker has not got the attempt
};

// -- to a courier --

struct worker_news {
  struct of_type {
    std::shared_ptr<const task_worker> worker;
    std::string problem;  // why it takes no task; empty if it does
    bool operator==(const of_type&) const = default;
  };
  std::map<uint32_t, of_type> all;
  bool operator==(const worker_news&) const = default;
};
struct attempt_event {
  enum class kind : uint8_t {
    turn,         // the courier is to log that it begins
    ended,        // with a value or an error
    timed_out,    // with an error, although the worker may still answer
    late_result,  // a value after its end
    // These are as in attempt_change.
    not_begun,
    abandoned,
    lost,
    hangs,
    crashed,
  };

  kind what = kind::turn;
  attempt_ptr attempt;
  std::string result = {};
  duration took{};
};

// From the host to its runner, and from that to the couriers: no further attempt begins, and the
// running ones have `timeout` to end. Each drops `token` when it has finished.
struct drain_tasks {
  duration timeout{};
  std::shared_ptr<void> token = nullptr;
};

}  // namespace troupe::entity_detail
