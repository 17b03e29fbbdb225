// Keeps the calls of some groups paused (agenda::pause_calls). If ctl is killed, the pauses run out
// by themselves.
#pragma once

#include <future>
#include <mutex>
#include <string>
#include <vector>

#include "tools/ctl/groups/host_pool.h"

namespace troupe::tools {

class call_pauses {
 public:
  call_pauses(const session& s, const host_addresses& hosts);
  call_pauses(const call_pauses&) = delete;
  call_pauses& operator=(const call_pauses&) = delete;
  ~call_pauses();

  absl::Status add(const std::string& group);
  // Lets the calls go on. True if each group was paused all the time since it was added.
  bool end();

 private:
  struct pause {
    group_id group;
    uint64_t began_at = 0;
  };

  duration length();
  void renew_all();
  absl::StatusOr<uint64_t> pause_with_retries(group_id group);

  const session& session_;
  host_pool hosts_, hosts_for_renewals_;
  std::mutex mutex_;
  std::vector<pause> pauses_;
  duration time_of_adds_{}, longest_round_{};  // a round renews each pause once
  std::promise<void> ending_;
  std::future<void> renewals_;
};

}  // namespace troupe::tools
