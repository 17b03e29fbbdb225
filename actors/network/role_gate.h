// Stands in for a node's server on CAF's middleman, and passes on what the sender's role allows.
//
// CAF does not tell which certificate a peer has. So the peer runs a second TLS handshake with the
// greeter, in messages, and its process has the role of that certificate from then on.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "actors/network/channel.h"
#include "actors/runtime/compat/proxy.h"

namespace troupe {

// Thread safe.
class role_gate final : public compat::proxy {
 public:
  role_gate(caf::actor_config& config, network_identity here)
      : proxy(config), here_(std::move(here)) {}

  // Takes the next bytes of the handshake of a middleman_connection, and returns the answer.
  absl::StatusOr<std::string> shake_hands(const caf::actor_addr& connection,
                                          const std::string& bytes);
  void on_closed(const caf::actor_addr& connection);
  bool has_role(const caf::node_id& process);

 private:
  struct peer {
    std::map<caf::actor_id, std::unique_ptr<tls_session>> connections;
    std::optional<peer_role> role;
  };

  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override;
  std::optional<caf::message> refusal_of(const caf::node_id& process, const caf::message& m);

  const network_identity here_;
  std::mutex mutex_;
  std::map<caf::node_id, peer> peers_;
};

// The certificates that CAF's OpenSSL module has.
absl::StatusOr<std::shared_ptr<tls_settings>> certificates_of_middleman(caf::actor_system& system);
// Gives the session what has arrived, and returns what it sends.
absl::StatusOr<std::string> handshake_step(tls_session& session, const std::string& bytes);

}  // namespace troupe
