// Keeps the calls of some groups paused (agenda::pause_calls). If ctl is killed, the pauses run out
// by themselves.
#pragma once

#include <future>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "tools/ctl/common/command.h"

namespace troupe::tools {

class call_pauses {
 public:
  explicit call_pauses(const session& s);
  call_pauses(const call_pauses&) = delete;
  call_pauses& operator=(const call_pauses&) = delete;
  ~call_pauses();

  // `host` has a replica of the group.
  absl::Status add(const std::string& group, node_id host, const std::string& address);
  // Lets the calls go on. True if each group was paused all the time since it was added.
  bool end();

 private:
  struct pause {
    remote_node* host = nullptr;
    group_id group;
    uint64_t began_at = 0;
  };

  void renew_all();
  absl::StatusOr<uint64_t> pause_with_retries(const pause& p) const;

  const session& session_;
  std::map<node_id, remote_node> hosts_;
  std::mutex mutex_;
  std::vector<pause> pauses_;
  std::promise<void> ending_;
  std::future<void> renewals_;
};

}  // namespace troupe::tools
