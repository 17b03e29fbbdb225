// What `ctl watch` shows: all members of a cluster at one moment.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/protocol/messages/messages.h"

namespace troupe::tools {

struct cluster_look {
  core::membership members;                        // the newest that any node knows
  std::map<node_id, std::optional<status>> nodes;  // nothing of those that do not answer
};

// What happened until now, the oldest first.
struct cluster_past {
  std::vector<uint64_t> writes;     // of each second
  std::vector<uint64_t> latencies;  // 99 % of these took at most so many nanoseconds
  std::vector<std::string> events;
  std::vector<uint64_t> reads = {};  // of each second
};

// The newest leader that answers; null when none does.
const status* leader_of(const cluster_look& c);

std::string cluster_text(const cluster_look& now, const cluster_past& past);
// One line.
std::string cluster_json(const cluster_look& now);

}  // namespace troupe::tools
