// The answers to INFO and CLIENT LIST: facts about the node under Redis' names for them, which
// monitors know.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/protocol/messages/messages.h"
#include "tools/node/gateway/connection/connection.h"
#include "tools/node/gateway/sentinel.h"
#include "tools/node/gateway/traffic.h"

namespace troupe::tools {

// The counters of the section `stats`, by name.
using statistics = std::vector<std::pair<const char*, uint64_t>>;
statistics statistics_of(const traffic& seen);

struct node_facts {
  status raft;
  const traffic& seen;
  std::vector<int64_t> keyspace;  // kv::op::keyspace; empty: the machine has no state
  duration uptime{0};
  port_kind asked_at = port_kind::clients;
  uint16_t port = 0;                   // of that kind
  std::optional<sentinel_view> roles;  // empty: every node is a master to its clients
  std::vector<std::string> master_names;
  statistics stats;  // since CONFIG RESETSTAT
};

// `wanted` has a bit for each section.
std::string info_text(const node_facts& f, uint64_t wanted);
// A line of CLIENT LIST.
std::string client_text(const redis::connection& s, instant now);

}  // namespace troupe::tools
