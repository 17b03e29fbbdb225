#include "tools/node/ports.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/network/closed_port.h"
#include "actors/network/loopback.h"
#include "actors/network/sockets.h"
#include "storage/offline/trial.h"
#include "tools/node/running_node.h"

namespace troupe::tools {
namespace {

struct wanted_port {
  const char* flag;
  endpoint at;
};

std::vector<wanted_port> ports_of(const node_flags& n) {
  std::vector<wanted_port> all = {
      {n.listen_address == n.raft_address ? "raft_address" : "listen_address", n.listen_address},
      {"client_address", n.client_address}};
  if (n.sentinel_port != 0)
    all.push_back({"sentinel_port", {n.client_address.host, n.sentinel_port}});
  if (n.http_address && !n.http_may_move) all.push_back({"http_address", *n.http_address});
  return all;
}

absl::Status cannot_listen(const node_flags& n, const wanted_port& port, const absl::Status& why) {
  // At a first start an unknown address is a typo. Later, DHCP or DNS is probably not up yet.
  const bool is_typo = absl::IsNotFound(why) && !storage::node_of(n.data_dir);
  return {is_typo ? absl::StatusCode::kInvalidArgument : why.code(),
          absl::StrCat("--", port.flag, ": cannot listen on ", address_text(port.at), ": ",
                       why.message())};
}

bool is_freed_by_restart(const node_flags& n, uint16_t port) {
  if (!storage::is_in_use(n.data_dir)) return false;
  if (const auto own = ports_of_running_node(n.data_dir)) return own->contains(port);
  std::fprintf(stderr, "node %lu: port %u is in use; cannot tell whether by the running node\n",
               n.id.value, port);
  return true;
}

bool overlap(const endpoint& a, const endpoint& b) {
  return a.port == b.port && (a.host == b.host || is_wildcard(a) || is_wildcard(b));
}

}  // namespace

absl::Status check_ports(const std::vector<node_flags>& nodes) {
  std::vector<listening_sockets> held;
  std::vector<endpoint> earlier;
  for (const auto& n : nodes)
    for (const auto& port : ports_of(n)) {
      if (std::ranges::any_of(earlier, [&](const auto& e) { return overlap(e, port.at); }))
        return cannot_listen(n, port, absl::AlreadyExistsError("it is in use by another flag"));
      earlier.push_back(port.at);
      if (auto socket = listen_on(port.at); socket.ok())
        held.push_back(*std::move(socket));
      else if (!only_check() || !absl::IsAlreadyExists(socket.status()) ||
               !is_freed_by_restart(n, port.at.port))
        return cannot_listen(n, port, socket.status());
    }
  for (const auto& n : nodes)
    if (needs_loopback(n.access.nodes) && listens_beyond_loopback(n.listen_address))
      return refusal_of_open_port(n.listen_address, n.access.network.options.kind,
                                  option_spelling::of_redis_node);
  return absl::OkStatus();
}

}  // namespace troupe::tools
