#include "tools/ctl/common/remote_node.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "actors/network/channel.h"
#include "actors/network/middleman_connection.h"
#include "actors/network/versions.h"
#include "caf/actor_system.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe::tools {
namespace {

constexpr char no_handshake[] = "no handshake in time";

greeting greet(caf::actor_system& system, const caf::actor& channel, duration patience) {
  caf::scoped_actor self{system};
  greeting answer{nullptr, {}, no_handshake};
  self->request(channel, patience, caf::connect_atom_v)
      .receive([&](greeting& g) { answer = std::move(g); }, [](const caf::error&) {});
  return answer;
}

}  // namespace

remote_node::~remote_node() { caf::anon_send_exit(channel_, caf::exit_reason::user_shutdown); }

absl::StatusOr<remote_node> remote_node::connect(caf::actor_system& system,
                                                 const std::string& address, duration patience,
                                                 const settings& how, node_id id) {
  const auto at = parse_endpoint(address);
  if (!at) return absl::InvalidArgumentError(absl::StrCat("'", address, "' is not host:port"));
  remote_node node(system, how, nullptr);
  greeting found;
  for (const auto& way : how.tls.ways_to_connect()) {
    caf::anon_send_exit(node.channel_, caf::exit_reason::user_shutdown);
    if (how.network.is_middleman()) {
      node.channel_ =
          connect_over_middleman(system, {address, id, how.network, patience, patience});
    } else {
      auto socket = dial(*at, patience);
      if (!socket.ok())
        return absl::UnavailableError(absl::StrCat(address, ": ", socket.status().message()));
      const auto here = std::make_shared<network_identity>(network_identity{{}, {}, way});
      node.channel_ = open_channel(system, (*socket)->take(), here, id, address);
    }
    found = greet(system, node.channel_, patience);
    if (found.server || found.why == no_handshake) break;
  }
  if (!found.server && absl::StrContains(found.why, "secret"))
    return absl::UnavailableError(
        absl::StrCat(address, ": ", found.why, "; check --secret_file or TROUPE_CTL_SECRET_FILE"));
  if (!found.server)
    return absl::UnavailableError(
        absl::StrCat(address, ": no Troupe node answers there (", found.why,
                     "); is it a node's raft address? Check --secret_file and --network too"));
  if (found.interface.contains(greeter_signature))
    return absl::FailedPreconditionError(absl::StrCat(address, ": it needs --network=middleman"));
  if (requests_missing_in(found.interface).contains(typeid(admin_request)))
    return absl::FailedPreconditionError(
        absl::StrCat(address,
                     ": the program there is no Troupe node of a version that this ctl knows, or "
                     "has another --network"));
  if (const auto why = why_other_cluster(found.interface, how.network.cluster_name); !why.empty())
    return absl::FailedPreconditionError(absl::StrCat(address, ": ", why));
  node.address_ = address;
  node.node_ = caf::actor_cast<peer_actor>(found.server);
  node.has_groups_ = found.interface.contains(groups_signature);
  return node;
}

absl::StatusOr<remote_node> remote_node::connect_to_any(caf::actor_system& system,
                                                        const std::vector<std::string>& addresses,
                                                        duration patience, const settings& how) {
  absl::Status refused;
  for (const auto& address : addresses) {
    auto node = connect(system, address, patience, how);
    if (node.ok() || absl::IsInvalidArgument(node.status())) return node;
    refused = refused.ok() ? node.status()
                           : absl::UnavailableError(
                                 absl::StrCat(refused.message(), "; ", node.status().message()));
  }
  return refused;
}

}  // namespace troupe::tools
