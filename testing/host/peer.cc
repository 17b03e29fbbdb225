// A CAF program without Troupe. It connects to a host's raft port, own actor and replicated actor.
// For each line of its input it asks both actors, and prints their responses.
#include <iostream>

#include "caf/all.hpp"
#include "caf/io/all.hpp"
#include "testing/host/messages.h"

namespace {

struct config : caf::actor_system_config {
  config() {
    add_message_type<add>("add");
    opt_group(custom_options_, "global").add(port, "port", "").add(raft_port, "raft-port", "");
  }

  uint16_t port = 0, raft_port = 0;
};

}  // namespace

void caf_main(caf::actor_system& system, const config& c) {
  const auto try_raft_port = [&] {
    return system.middleman().remote_actor("127.0.0.1", c.raft_port);
  };
  try_raft_port();
  const auto own = system.middleman().remote_actor("127.0.0.1", c.port);
  const auto total = system.middleman().remote_actor<counter_actor>("127.0.0.1", c.port + 1);
  if (!own || !total) std::_Exit(1);
  try_raft_port();
  const caf::scoped_actor self(system);
  const auto fail = [&](const caf::error& e) { std::cout << system.render(e); };
  const std::chrono::seconds timeout(30);
  for (add m; std::cin >> m.amount;) {
    self->request(*own, timeout, 7).receive([](int n) { std::cout << n << " "; }, fail);
    self->request(*total, timeout, m).receive([](int64_t n) { std::cout << n; }, fail);
    std::cout << std::endl;
  }
}

CAF_MAIN(caf::io::middleman)
