// How well the replicas of a host are, and whether the host is ready.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/node_config.h"
#include "actors/protocol/board/metrics.h"

namespace troupe::monitoring {

// The worst comes first. A replica that is `joining` has no vote yet, or none any more.
enum class group_state : uint8_t { failed, unavailable, degraded, joining, healthy };
const char* name_of(group_state state);

struct group_health {
  std::string name = {}, kind = {};
  group_state state = group_state::healthy;
  std::string problem = {};
  node_id leader = {};
  std::set<node_id> voters = {};
  bool is_asleep = false;
  log_index applied = {};
  // In entries: at the leader that of the slowest follower, and elsewhere the replica's own.
  uint64_t lag = 0;
  bool is_stalled = false;
  std::string own_problem = {};  // what would degrade it even if all other members were well
  bool is_running = false;       // it has started, and loads no snapshot
};

struct host_facts {
  node_config config;
  instant now;
  std::set<node_id> answering = {};  // hosts
};

// The one judgement of a replica, for ctl, probes, pages and metrics.
// `is_founder`: the replica is to bootstrap its group, and does not wait to be added to it.
group_health assess_replica(const metrics& m, bool is_founder, const host_facts& host,
                            duration stalled_for = {});
bool is_worse(const group_health& a, const group_health& b);

// A host becomes ready when none of its replicas is failed or unavailable. Among thousands of
// groups one is often between two leaders, so from then on `unavailable` counts only when it lasts.
// A group that serves at no host does not count: another host could do no better for its clients.
class host_readiness {
 public:
  using group_names = std::set<std::string>;

  // Returns why the host is not ready, or an empty text. `down_everywhere` has no value while the
  // other hosts have not answered yet.
  std::string update(const std::vector<group_health>& groups, instant now,
                     const std::optional<group_names>& down_everywhere = group_names());

 private:
  bool was_ready_ = false;
  std::map<std::string, instant> down_since_;  // by group
};

}  // namespace troupe::monitoring
