// What a host knows of the workers of tasks: its own, as its task runner posts them, and those of
// the other hosts, from their pulses. It also holds that runner. Thread safe.
#pragma once

#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "caf/actor.hpp"
#include "proto/ids.h"

namespace troupe {

class worker_board {
 public:
  using task_types = std::set<uint32_t>;
  struct status {
    task_types missing;   // their worker has exited, or tasks have waited here in vain
    std::string failure;  // that only a restart mends, if any
    bool operator==(const status&) const = default;
  };

  void post(status own);
  status own() const;

  // Nothing for a host that is down, or takes no leadership.
  void post_other(node_id host, std::optional<task_types> missing);
  // Both are false for this host.
  bool may_have_worker(node_id host, uint32_t type) const;
  bool is_well(node_id host) const;

  // Calls `start` the first time. Null after close().
  caf::actor runner(absl::FunctionRef<caf::actor()> start);
  // No further attempt begins. The result is ready when those that run are logged, or were
  // abandoned after `timeout`.
  std::future<void> drain(duration timeout);
  void close();

 private:
  mutable std::mutex mutex_;
  status own_;
  std::map<node_id, task_types> others_;
  caf::actor runner_;
  bool is_closed_ = false;
};

}  // namespace troupe
