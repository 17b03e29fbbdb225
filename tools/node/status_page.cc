#include "tools/node/status_page.h"

#include <cstdio>

#include "actors/status_pages.h"
#include "storage/try.h"
#include "tools/flags/flags.h"
#include "tools/node/redis_metrics.h"

namespace troupe::tools {

std::string machine_name(const node_flags& flags) {
  return flags.on_rocksdb ? "rocksdb" : "memory";
}

absl::Status serve_pages(const node_flags& flags, const raft& node,
                         std::shared_ptr<const shown_traffic> traffic,
                         std::function<bool()> accepts_clients) {
  if (!flags.http_address) return absl::OkStatus();
  status_page_options options{
      .add_metrics = [traffic](exposition& to) { add_redis_metrics(traffic->get(), to); },
      .why_unready =
          [accepts_clients] { return accepts_clients() ? "" : "the Redis port is closed"; },
      .machine = machine_name(flags),
      .commit = commit(),
      .certificates = {{"tls", flags.access.nodes.tls}, {"client_tls", flags.access.clients.tls}}};
  TROUPE_TRY_LET(const auto pages, status_pages::of(node, std::move(options)));
  const uint16_t ports = flags.http_may_move ? 10 : 1;
  const auto at = pages.serve(
      {*flags.http_address, {flags.raft_address.host, flags.client_address.host}, ports});
  if (!at.ok() && !flags.http_may_move) return at.status();
  if (at.ok())
    std::fprintf(stderr, "node %lu: status page at http://%s/\n", flags.id.value,
                 address_text(*at).c_str());
  else
    std::fprintf(stderr,
                 "node %lu: no status page: the ports from %s on are taken; see --http_address\n",
                 flags.id.value, address_text(*flags.http_address).c_str());
  return absl::OkStatus();
}

}  // namespace troupe::tools
