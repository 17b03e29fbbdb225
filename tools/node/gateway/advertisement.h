// What a node tells the other members about its Redis ports. The library carries it as the text
// node_config::client_address: `host:port[ sentinel=PORT][ replica]`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/network/dialer.h"

namespace troupe::tools {

struct advertisement {
  endpoint at;                 // for clients
  uint16_t sentinel_port = 0;  // at the same host; 0: there is none
  bool as_replica = false;     // unless it leads, it says in INFO that it is a replica

  // Nothing if the text has no address, as that of the first releases.
  static std::optional<advertisement> parse(const std::string& text);
  // With an address alone, it is the text that all releases can read.
  static std::string text_of(std::string address, uint16_t sentinel_port, bool as_replica);
};

}  // namespace troupe::tools
