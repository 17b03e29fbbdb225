// What a machine uses of the node around it. None of it changes what a log entry does.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/node/kv/engine/message_feed.h"
#include "tools/node/kv/engine/registry.h"
#include "tools/node/kv/engine/slow_log.h"

namespace troupe::kv {

// One thread at a time.
class script_runner {
 public:
  struct script {
    std::string_view rules;  // of its user; empty: it may do everything
    std::string_view source;
    words keys, args;
    uint64_t seed = 0;
  };
  struct outcome {
    std::string reply;
    bool aborted = false;     // a limit has ended it
    bool allows_oom = false;  // it declares that it may add data over --maxmemory
  };
  // Runs a command and returns its reply. Nothing: abort the script.
  using on_command = absl::FunctionRef<std::optional<std::string_view>(words command)>;

  virtual ~script_runner() = default;
  virtual outcome run(const script& s, on_command execute) = 0;
  // Of one script. Thread safe.
  virtual std::chrono::milliseconds time_limit() const = 0;
};

// Each may be null.
struct services {
  std::shared_ptr<message_feed> feed;
  std::shared_ptr<slow_log> slow;
  std::shared_ptr<script_runner> scripts;
};

}  // namespace troupe::kv
