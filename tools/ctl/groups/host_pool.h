// Sends idempotent writes to groups, wherever their replicas are by now. One thread at a time.
#pragma once

#include <map>
#include <optional>

#include "tools/ctl/common/command.h"

namespace troupe::tools {

class host_pool {
 public:
  // `first` must outlive it.
  host_pool(const remote_node& first, host_addresses known)
      : first_(first), known_(std::move(known)) {}

  // Asks each host at most once, beginning with the one that took the group's last write. Returns
  // the result. kUnavailable: another attempt may succeed.
  absl::StatusOr<std::string> write(const propose& m, duration timeout);
  // Repeats that for the timeout of the session.
  absl::StatusOr<std::string> write_with_retries(const session& s, const propose& m,
                                                 duration timeout);

 private:
  std::optional<outcome> ask(node_id host, const propose& m, duration timeout);
  void learn_hosts(duration timeout);

  const remote_node& first_;
  host_addresses known_;
  std::map<node_id, remote_node> open_;
  std::map<node_id, instant> silent_at_;  // such hosts are asked last
  std::map<group_id, node_id> last_host_;
};

}  // namespace troupe::tools
