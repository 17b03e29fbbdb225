#include "actors/network/greeter.h"

#include <mutex>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "actors/network/middleman_connection.h"
#include "actors/network/role_gate.h"
#include "actors/network/versions.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/middleman.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/io/middleman.hpp"
#include "caf/scoped_actor.hpp"
#include "caf/send.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

// The program's own connects may hold the middleman up.
constexpr std::chrono::seconds publish_timeout(30);

// Never gives out the server itself if there are roles.
caf::behavior greeter(caf::event_based_actor* self, const network_identity& here,
                      const std::set<std::string>& interface) {
  lifetime::manage(self);
  lifetime::escalate(self, here.server.address());
  self->monitor(here.server);
  const auto gate_handle = compat::make_proxy<role_gate>(self->system(), here);
  auto* gate = caf::actor_cast<role_gate*>(gate_handle);
  self->attach_functor(
      [gate, gate_handle] { gate->kill_proxy(nullptr, caf::exit_reason::user_shutdown); });
  self->set_down_handler([self, gate, server = here.server.address()](const caf::down_msg& m) {
    if (m.source == server) return self->quit();
    gate->on_closed(m.source);
  });
  const auto server = here.security.roles.empty()
                          ? caf::actor_cast<caf::strong_actor_ptr>(here.server)
                          : gate_handle;
  const bool asks_for_role = !value_in(interface, roles_signature).empty();
  return {[id = here.self.value, server, interface](caf::connect_atom) {
            return caf::make_message(id, server, interface);
          },
          [self, gate](caf::connect_atom, const std::string& bytes) {
            const auto from = self->current_sender();
            self->monitor(from);
            const auto answer = from ? gate->shake_hands(from->address(), bytes) : std::string();
            return caf::make_message(answer.value_or(""), std::string(answer.status().message()));
          },
          // A role ends with the connection, and the peer may have moved to another one without
          // noticing. Without answers to its pings it greets again.
          [self, gate, asks_for_role](caf::tick_atom) {
            const auto from = caf::actor_cast<caf::actor>(self->current_sender());
            if (from && (!asks_for_role || gate->has_role(from.node())))
              self->send(from, caf::ok_atom_v);
          }};
}

absl::StatusOr<std::set<std::string>> interface_of_greeter(caf::actor_system& system,
                                                           const network_identity& here) {
  auto interface = here.interface();
  if (here.security.roles.empty()) return interface;
  TROUPE_TRY_LET(const auto own, certificates_of_middleman(system));
  for (const auto& name : here.security.roles.members)
    if (own->is_for(name)) interface.insert(roles_signature + name);
  return interface;
}

// False if the system has another node.
bool register_until_exit(const caf::actor& greets, const server_actor& server) {
  static std::mutex mutex;
  auto& system = greets.home_system();
  const std::lock_guard lock(mutex);
  if (compat::registered_greeter(system)) return false;
  compat::register_greeter(system, greets);
  server->attach_functor([&system] { compat::register_greeter(system, nullptr); });
  return true;
}

absl::StatusOr<uint16_t> publish_until_exit(const caf::actor& middleman, const caf::actor& greets,
                                            const server_actor& server, const endpoint& at) {
  server->attach_functor([middleman, address = greets.address()] {
    constexpr uint16_t all_ports = 0;
    caf::anon_send(middleman, caf::unpublish_atom_v, address, all_ports);
  });
  absl::StatusOr<uint16_t> port;
  const caf::scoped_actor self(greets.home_system());
  // The middleman may still be closing the port of a node that has just exited.
  const auto retry_until = std::chrono::steady_clock::now() + 200ms;
  for (;; std::this_thread::sleep_for(10ms)) {
    self->request(middleman, publish_timeout, caf::publish_atom_v, at.port,
                  caf::actor_cast<caf::strong_actor_ptr>(greets),
                  std::set<std::string>{greeter_signature}, at.host, /*reuse=*/true)
        .receive([&](uint16_t bound) { port = bound; },
                 [&](const caf::error& e) {
                   port = absl::UnavailableError(absl::StrCat(
                       at.host, ":", at.port, ": cannot listen: ", to_text(e),
                       "; for a port that the program has published, set shared-port"));
                 });
    if (port.ok() || std::chrono::steady_clock::now() > retry_until) return port;
  }
}

}  // namespace

absl::Status check_network(caf::actor_system& system, const network_options& network,
                           bool has_tls) {
  if (!network.is_middleman())
    return network.opens_port() ? absl::OkStatus()
                                : absl::InvalidArgumentError(
                                      "network: a shared port and find_peer need CAF's middleman");
  if (has_tls)
    return absl::InvalidArgumentError(
        "tls: CAF's middleman takes no secret, and only the certificates of its OpenSSL module; "
        "configure that, and choose the network middleman-tls");
  if (compat::middleman_actor_of(system, network.kind == network_kind::middleman_tls))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      "network: middleman-tls needs the options tls-cert, tls-key and tls-ca, or "
      "caf::openssl::manager in the actor system's config");
}

absl::StatusOr<uint16_t> publish_on_middleman(caf::actor_system& system, const endpoint& at,
                                              const network_identity& here,
                                              const network_options& network) {
  const bool has_tls = network.kind == network_kind::middleman_tls;
  if (has_tls) prepare_openssl_module(system);
  TROUPE_TRY_LET(const auto interface, interface_of_greeter(system, here));
  const auto greets = system.spawn(greeter, here, interface);
  if (network.opens_port())
    return publish_until_exit(compat::middleman_actor_of(system, has_tls), greets, here.server, at);
  if (register_until_exit(greets, here.server)) return at.port;
  return absl::FailedPreconditionError(
      "network: another node of this actor system shares its port already. Give this one its own "
      "port, or run several replicated actors as groups of one host (start_group_host)");
}

}  // namespace troupe
