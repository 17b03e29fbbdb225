// How a process without a node reaches the members of a cluster, and asks them while it blocks.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/member.h"
#include "actors/messages/patience.h"
#include "caf/scoped_actor.hpp"

namespace troupe {

struct client_links {
  static absl::StatusOr<client_links> make(caf::actor_system& system, const tls_files& tls,
                                           const network_options& network);
  // A new link, which connects in the background.
  peer_actor open(const std::string& address) const;

  caf::actor owner;  // the links exit with it
  resolver resolve;
};

// Returns the first reply that is `good`. The servers are asked in turn, since the links take a
// moment to connect and a leader may be missing.
template <class Reply, class Request, class Good>
std::optional<Reply> ask_in_turn(caf::actor_system& system, const std::vector<peer_actor>& servers,
                                 const Request& request, duration attempt_timeout, duration timeout,
                                 Good good) {
  const caf::scoped_actor self(system);
  const auto deadline = system.clock().now() + bounded(timeout);
  for (size_t turn = 0; system.clock().now() < deadline; ++turn) {
    std::optional<Reply> answer;
    self->request(servers[turn % servers.size()],
                  std::min(attempt_timeout, deadline - system.clock().now()), request)
        .receive([&](Reply& got) { answer = std::move(got); }, [](const caf::error&) {});
    if (answer && good(*answer)) return answer;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return std::nullopt;
}

}  // namespace troupe
