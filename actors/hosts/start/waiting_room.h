// What answers at a host's ports before the host runs: its probes, and while it has no cluster, the
// questions of other hosts and `ctl init`.
#pragma once

#include <memory>
#include <string>

#include "actors/member.h"
#include "actors/operations/http/server.h"

namespace troupe {

// Both ports close with it.
class waiting_room {
 public:
  explicit waiting_room(const std::string& address);
  ~waiting_room();
  waiting_room(const waiting_room&) = delete;
  waiting_room& operator=(const waiting_room&) = delete;

  absl::Status open_probes(const status_pages::server_options& where);
  absl::Status open_raft_port(caf::actor_system& system, const endpoint& at, const security& how,
                              const network_options& network);

  // Each new reason is also logged, and told to the service manager.
  // `founder` is as founding::choice.
  void show(const std::string& waits_for, const std::string& founder);
  // Whether `ctl init` has come since the last call.
  bool take_order();

 private:
  struct state;

  const std::shared_ptr<state> state_;
  std::unique_ptr<http::server> probes_;
  server_actor router_;
};

}  // namespace troupe
