// Asks the members of a cluster from a thread that may block.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <thread>
#include <vector>

#include "actors/protocol/messages/interfaces.h"
#include "actors/protocol/messages/patience.h"
#include "caf/actor_system.hpp"
#include "caf/scoped_actor.hpp"

namespace troupe {

// Returns the first reply that is `good`. The servers are asked in turn, since the links take a
// moment to connect and a leader may be missing.
template <class Reply, class Request, class Good>
std::optional<Reply> ask_any_server(caf::actor_system& system,
                                    const std::function<std::vector<peer_actor>()>& find_servers,
                                    const Request& request, duration attempt_timeout,
                                    duration timeout, Good good) {
  const caf::scoped_actor self(system);
  const auto deadline = system.clock().now() + bounded(timeout);
  for (size_t attempt = 0; system.clock().now() < deadline; ++attempt) {
    const auto servers = find_servers();
    std::optional<Reply> answer;
    self->request(servers[attempt % servers.size()],
                  std::min(attempt_timeout, deadline - system.clock().now()), request)
        .receive([&](Reply& got) { answer = std::move(got); }, [](const caf::error&) {});
    if (answer && good(*answer)) return answer;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return std::nullopt;
}

}  // namespace troupe
