#include "tools/node/status_page.h"

#include <cstdio>

#include "tools/http/pages.h"

namespace troupe::tools {
namespace {

// So many ports are tried if the default one is taken.
constexpr uint16_t ports_to_try = 10;

std::shared_ptr<const http::leader_changes> watch_leaders(raft& node) {
  auto changes = std::make_shared<http::leader_changes>();
  node.on_cluster_leader_change([changes](leader_id, leader_id now) {
    changes->on_change(now, std::chrono::steady_clock::now());
  });
  return changes;
}

http::expiry_times expiries_by_flag(const access& tls) {
  http::expiry_times all;
  for (const auto& [flag, at] : certificate_expiries(tls)) all.emplace(flag, at);
  return all;
}

}  // namespace

std::string machine_name(const node_flags& flags) {
  return flags.on_rocksdb ? "rocksdb" : "memory";
}

absl::StatusOr<std::unique_ptr<http::server>> serve_pages(
    const node_flags& flags, raft& node, std::shared_ptr<const shown_traffic> traffic,
    std::shared_ptr<const http::stall_detector> stalled, std::function<bool()> accepts_clients) {
  if (!flags.http_address) return nullptr;
  http::server_options o;
  o.at = *flags.http_address;
  o.ports = flags.http_may_move ? ports_to_try : 1;
  o.names = {flags.raft_address.host, flags.client_address.host};
  http::add_pages({node, watch_leaders(node), std::move(traffic), flags.config.timing,
                   machine_name(flags), std::move(stalled), std::move(accepts_clients),
                   [tls = flags.access] { return expiries_by_flag(tls); }},
                  o);
  auto pages = http::server::start(std::move(o));
  if (pages.ok()) {
    std::fprintf(stderr, "node %lu: status page at http://%s/\n", flags.id.value,
                 address_text((*pages)->at()).c_str());
  } else if (flags.http_may_move) {
    std::fprintf(stderr,
                 "node %lu: no status page: the ports from %s on are taken; see --http_address\n",
                 flags.id.value, address_text(*flags.http_address).c_str());
    return nullptr;
  }
  return pages;
}

}  // namespace troupe::tools
