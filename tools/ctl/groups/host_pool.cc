#include "tools/ctl/groups/host_pool.h"

#include <algorithm>
#include <vector>

#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/group_commands.h"

namespace troupe::tools {

absl::StatusOr<std::string> host_pool::write(const propose& m, duration timeout) {
  std::vector<node_id> order;
  for (const auto& [id, address] : known_) order.push_back(id);
  std::ranges::sort(
      order, {}, [&](node_id id) { return std::pair(silent_at_[id], id != last_host_[m.group]); });
  for (const auto host : order) {
    const auto answer = ask(host, m, timeout);
    silent_at_[host] = answer ? instant() : std::chrono::steady_clock::now();
    if (!answer) open_.erase(host);
    if (answer && answer->code == raft_errc::not_allowed)
      return absl::PermissionDeniedError("only an operator's certificate may do that");
    if (!answer || answer->results.empty()) continue;
    last_host_[m.group] = host;
    return std::string(*answer->results.begin());
  }
  learn_hosts(timeout);
  return absl::UnavailableError("the group takes no write");
}

absl::StatusOr<std::string> host_pool::write_with_retries(const session& s, const propose& m,
                                                          duration timeout) {
  return ask_until(
      s, [&] { return write(m, timeout); },
      [](const auto& result) { return !absl::IsUnavailable(result.status()); });
}

std::optional<outcome> host_pool::ask(node_id host, const propose& m, duration timeout) {
  if (!open_.contains(host)) {
    auto node = first_.connect_to(known_.at(host), timeout, host);
    if (!node.ok()) return std::nullopt;
    open_.emplace(host, *std::move(node));
  }
  return open_.at(host).ask<outcome>(m, timeout);
}

void host_pool::learn_hosts(duration timeout) {
  if (!open_.empty()) known_ = hosts_known_to(open_.begin()->second, timeout).value_or(known_);
}

}  // namespace troupe::tools
