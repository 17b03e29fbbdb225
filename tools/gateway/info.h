// The answers to INFO and CLIENT LIST: facts about the node under Redis' names for them, which
// monitors know.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/messages/messages.h"
#include "tools/gateway/connection/connection.h"
#include "tools/gateway/sentinel.h"

namespace troupe::tools {

struct client_counts {
  uint64_t connected = 0;
  uint64_t most = 0;  // that may be connected
  uint64_t ever = 0;
  uint64_t waiting = 0;   // for elements
  uint64_t commands = 0;  // that they ever sent
  uint64_t tracking = 0;
  uint16_t port = 0, sentinel_port = 0;
};

struct node_facts {
  status raft;
  client_counts clients;
  std::vector<int64_t> keyspace;  // kv::op::keyspace; empty: the machine has no state
  duration uptime{0};
  kv::memory_gauge::reading memory;
  port_kind asked_at = port_kind::clients;
  std::optional<sentinel_view> roles;  // empty: every node is a master to its clients
  std::vector<std::string> master_names;
};

// `wanted` has a bit for each section.
std::string info_text(const node_facts& f, uint64_t wanted);
// A line of CLIENT LIST.
std::string client_text(const redis::connection& s);

}  // namespace troupe::tools
