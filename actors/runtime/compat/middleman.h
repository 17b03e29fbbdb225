// CAF's own middleman, for nodes that talk over it (network/middleman_connection.h).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf/actor.hpp"
#include "caf/fwd.hpp"

namespace troupe::compat {

// The actor that connects and publishes. With `tls` that of CAF's OpenSSL module, or null if the
// program has not loaded it.
caf::actor middleman_actor_of(caf::actor_system& system, bool tls);

// Makes that actor forget that it has found `published` at this port. The connection stays open.
void forget_published(const caf::actor& middleman, const std::string& host, uint16_t port,
                      const caf::actor& published);

// Keeps `held` until that actor has made the connects that it was asked for. The actor system must
// not stop before.
void hold_during_connects(const caf::actor& middleman, const std::shared_ptr<void>& held);

// The settings of CAF's OpenSSL module. The first three are paths of PEM files.
struct openssl_settings {
  std::string certificate, key, authorities, passphrase;
};
openssl_settings openssl_settings_of(const caf::actor_system_config& config);
void set_openssl_files(caf::actor_system_config& config, const std::string& certificate,
                       const std::string& key, const std::string& authorities);

// Whether the middleman closes a connection on which nothing arrives.
bool closes_silent_connections(const caf::actor_system_config& config);

// The `middleman.app-identifiers` in the first bytes that a port of CAF sends. Nothing while they
// are incomplete, and none if they are no handshake.
std::optional<std::vector<std::string>> applications_in_handshake(std::string_view bytes);

// The actor by which other processes find the node of this system. Null: there is none.
caf::actor registered_greeter(caf::actor_system& system);
void register_greeter(caf::actor_system& system, const caf::actor& greeter);

// A remote spawn of this type gives the registered actor. CAF's remote_lookup would block.
inline constexpr char node_lookup[] = "troupe::node";
void add_node_lookup(caf::actor_system_config& config);

}  // namespace troupe::compat
