#include "actors/start/client_links.h"

#include "actors/messages/lifetime.h"
#include "actors/network/certificate_watcher.h"
#include "caf/event_based_actor.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

// Stands in for the server as the owner of a client's peer_links. A link exits with its owner and
// asks it who leads, and a client has no server.
caf::behavior link_owner(caf::event_based_actor* self) {
  lifetime::manage(self);
  return {[](const read& m) { return outcome{m.id, raft_errc::not_leader, {}, {}, {}}; }};
}

}  // namespace

absl::StatusOr<client_links> client_links::make(caf::actor_system& system, const tls_files& tls,
                                                const network_options& network) {
  TROUPE_TRY_LET(const auto how, load_security(tls));
  if (how.tls) spawn_certificate_watcher(system, how.tls);
  return client_links{system.spawn(link_owner),
                      remote_resolver(system, core::timing(), node_id(), how, network)};
}

peer_actor client_links::open(const std::string& address) const {
  return resolve(caf::actor_cast<server_actor>(owner), node_id(), address);
}

}  // namespace troupe
