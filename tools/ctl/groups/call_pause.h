// Keeps the calls of a replicated actor paused (agenda::pause_calls). If ctl is killed, the pause
// runs out by itself.
#pragma once

#include <future>
#include <memory>
#include <optional>

#include "tools/ctl/common/command.h"

namespace troupe::tools {

class call_pause {
 public:
  // `group` is a connection of its own.
  static absl::StatusOr<std::unique_ptr<call_pause>> begin(session group);

  explicit call_pause(session group) : group_(std::move(group)) {}
  call_pause(const call_pause&) = delete;
  call_pause& operator=(const call_pause&) = delete;
  ~call_pause();

  // Lets the calls go on. True if they were paused all the time.
  bool end();

 private:
  absl::StatusOr<uint64_t> pause_for(duration length);

  session group_;
  uint64_t began_at_ = 0;
  std::promise<void> ending_;
  std::future<void> renewals_;
};

}  // namespace troupe::tools
