#include "actors/network/role_gate.h"

#include "actors/runtime/compat/middleman.h"
#include "storage/try.h"

namespace troupe {

absl::StatusOr<std::shared_ptr<tls_settings>> certificates_of_middleman(caf::actor_system& system) {
  const auto files = compat::openssl_settings_of(system.config());
  return tls_settings::load({files.certificate, files.key, files.authorities});
}

absl::StatusOr<std::string> handshake_step(tls_session& session, const std::string& bytes) {
  std::vector<char> plain, wire;
  TROUPE_TRY(session.receive(bytes, plain, wire));
  return std::string(wire.begin(), wire.end());
}

absl::StatusOr<std::string> role_gate::shake_hands(const caf::actor_addr& connection,
                                                   const std::string& bytes) {
  const std::lock_guard lock(mutex_);
  auto& from = peers_[connection.node()];
  auto& session = from.connections[connection.id()];
  if (!session) {
    TROUPE_TRY_LET(const auto certificates, certificates_of_middleman(home_system()));
    session = certificates->accept();
  }
  TROUPE_TRY_LET(auto answer, handshake_step(*session, bytes));
  if (!session->established()) return answer;
  from.role = peer_role::of(here_.security.roles,
                            std::bind_front(&tls_session::match_of_peer, session.get()),
                            /*is_tool=*/false);
  session = nullptr;
  if (!from.role) return absl::PermissionDeniedError(peer_role::has_no_role);
  return answer;
}

void role_gate::on_closed(const caf::actor_addr& connection) {
  const std::lock_guard lock(mutex_);
  auto& open = peers_[connection.node()].connections;
  open.erase(connection.id());
  if (open.empty()) peers_.erase(connection.node());
}

bool role_gate::has_role(const caf::node_id& process) {
  const std::lock_guard lock(mutex_);
  const auto from = peers_.find(process);
  return from != peers_.end() && from->second.role;
}

std::optional<caf::message> role_gate::refusal_of(const caf::node_id& process,
                                                  const caf::message& m) {
  const std::lock_guard lock(mutex_);
  const auto from = peers_.find(process);
  if (from == peers_.end()) return caf::make_message(make_error(raft_errc::not_allowed));
  auto& role = from->second.role;
  if (!role) return caf::make_message(make_error(raft_errc::not_allowed));
  return role->refusal_of(m, here_.access, home_system().clock().now());
}

void role_gate::forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
                        compat::context* where) {
  if (!sender || !id.is_request()) return;
  if (auto refusal = refusal_of(sender->node(), m))
    compat::enqueue(sender, ctrl(), id.response_id(), *std::move(refusal), where);
  else
    compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(here_.server), std::move(sender), id,
                    std::move(m), where);
}

}  // namespace troupe
