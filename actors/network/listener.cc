#include "actors/network/listener.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/network/certificate_watcher.h"
#include "actors/network/closed_port.h"
#include "actors/network/greeter.h"
#include "actors/network/loopback.h"
#include "actors/network/sockets.h"
#include "actors/protocol/messages/lifetime.h"
#include "caf/actor_system.hpp"
#include "caf/io/middleman.hpp"
#include "caf/send.hpp"
#include "proto/trace.h"
#include "storage/try.h"

namespace troupe {

listener::listener(caf::actor_config& config, options o)
    : compat::broker(config), options_(std::move(o)) {}

caf::behavior listener::make_behavior() {
  lifetime::manage(this);
  lifetime::escalate(caf::actor_cast<caf::actor>(this), options_.here->server.address());
  for (const auto& door : std::exchange(options_.doors, {})) add_doorman(door);
  monitor(options_.here->server);
  set_down_handler([this](const caf::down_msg& m) {
    if (m.source == options_.here->server.address()) return quit();
    std::erase_if(silent_, [&](const auto& c) { return c.second == m.source; });
  });
  return {
      [this](const caf::io::new_connection_msg& m) { accept(m.handle); },
      [this](greeted m) { silent_.erase(m.number); },
      [this](const refused& m) { refusals_.add(clock().now(), m); },
      [this](const caf::io::acceptor_closed_msg&) { quit(); },
  };
}

void listener::accept(caf::io::connection_handle socket) {
  while (silent_.size() >= admission_->max_silent())
    caf::anon_send_exit(caf::actor_cast<caf::actor>(silent_.extract(silent_.begin()).mapped()),
                        caf::exit_reason::user_shutdown);
  const auto number = ++accepted_;
  caf::actor_config config{context()};
  const auto c = system().spawn_class<channel, caf::no_spawn_options>(
      config, channel::options{
                  .here = options_.here, .listener = this, .number = number, .room = admission_});
  static_cast<channel*>(caf::actor_cast<caf::abstract_actor*>(c))->move_scribe(take(socket));
  monitor(c);
  silent_.emplace(number, c.address());
}

absl::StatusOr<doormen> open_doormen(caf::actor_system& system, const endpoint& at) {
  doormen all;
  for (const auto& ip : own_ips_of(at).value_or(std::vector{at.host})) {
    const auto port = all.empty() ? at.port : all.front()->port();
    auto door = system.middleman().backend().new_tcp_doorman(port, ip.c_str(), true);
    if (!door)
      return absl::UnavailableError(
          absl::StrCat(at.host, ":", at.port, ": cannot listen: ", to_text(door.error())));
    all.push_back(std::move(*door));
  }
  return all;
}

absl::StatusOr<uint16_t> listen(caf::actor_system& system, const endpoint& at,
                                std::shared_ptr<const network_identity> here) {
  TROUPE_TRY_LET(auto doors, open_doormen(system, at));
  const auto port = doors.front()->port();
  // A name may resolve to other addresses than it did for check_raft_port.
  const auto is_local = [](const auto& door) { return is_loopback(door->addr()); };
  if (needs_loopback(here->security) && !std::ranges::all_of(doors, is_local))
    return refusal_of_open_port(at, network_kind::troupe);
  caf::actor_config config{&system.middleman().backend()};
  system.spawn_class<listener, caf::no_spawn_options>(
      config, listener::options{std::move(doors), std::move(here)});
  return port;
}

absl::StatusOr<uint16_t> accept_connections(caf::actor_system& system, const endpoint& at,
                                            network_identity here, const network_options& network) {
  TROUPE_TRY(check_network(system, network, here.security.tls != nullptr));
  TROUPE_TRY(check_raft_port(system, at, here.security, network));
  constexpr size_t max_name_bytes = 128;
  if (network.cluster_name.size() > max_name_bytes)
    return absl::InvalidArgumentError("cluster-name: has at most 128 bytes");
  here.cluster_name = network.cluster_name;
  if (network.is_middleman()) return publish_on_middleman(system, at, here, network);
  here.max_clients = network.max_clients;
  if (here.security.tls) spawn_certificate_watcher(system, here.security.tls);
  return listen(system, at, std::make_shared<network_identity>(std::move(here)));
}

}  // namespace troupe
