// Which network carries the messages between nodes. tools/docs/reference/networks.md compares them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <caf/actor.hpp>

namespace troupe {

// All nodes of a cluster and their clients need the same.
enum class network_kind : uint8_t {
  troupe,         // Troupe's own connections, with or without TLS
  middleman,      // CAF's remote actors
  middleman_tls,  // the same through CAF's OpenSSL module, which the program loads and configures
};

// "troupe", "middleman" or "middleman-tls".
inline std::optional<network_kind> parse_network(std::string_view name) {
  if (name == "troupe") return network_kind::troupe;
  if (name == "middleman") return network_kind::middleman;
  if (name == "middleman-tls") return network_kind::middleman_tls;
  return std::nullopt;
}

struct network_options {
  network_kind kind = network_kind::troupe;

  // The rest is for CAF's middleman.

  // The node opens no port. Its address is that of a port that the program has published or opened.
  // An actor system has one such node or host.
  bool shares_port = false;
  // For a program that finds its peers itself. It returns any actor of the process that has this
  // address, or null if it knows none now. Addresses are then any names, and the node neither opens
  // a port nor connects to one. Actors call it from any thread, and again after each failure. It
  // must not block.
  std::function<caf::actor(const std::string& address)> find_peer = {};

  // On Troupe's own network: how many client processes (`connect`) may be connected at once. They
  // also get at most half of the process' file descriptors. Other nodes and ctl have their own
  // room.
  size_t max_clients = 4096;
  // Two processes that both have a name connect only if it is the same.
  std::string cluster_name = {};

  bool is_middleman() const { return kind != network_kind::troupe; }
  bool opens_port() const { return !shares_port && !find_peer; }
};

}  // namespace troupe
