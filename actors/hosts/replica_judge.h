// Gathers what assess_replica needs to know of a host's replicas. Thread safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "actors/hosts/group_health.h"
#include "actors/hosts/host_context.h"
#include "actors/hosts/replica_set.h"

namespace troupe::monitoring {

// For how long replicas have had work, and have applied nothing.
class stall_times {
 public:
  // `busy` has the applied index of each replica that has work now.
  void update(const std::map<std::string, log_index>& busy, instant now);
  duration of(const std::string& group, log_index applied) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::pair<std::string, log_index>, instant> since_;
  instant updated_;
};

class replica_judge {
 public:
  replica_judge(node_id id, node_config config, std::weak_ptr<host_context> host,
                std::shared_ptr<host_links> links)
      : id_(id), config_(std::move(config)), host_(std::move(host)), links_(std::move(links)) {}

  // The registry calls it at intervals, so that the first question after a stall gets the right
  // answer.
  void look_for_stalls(const replica_set& replicas, instant now);
  host_facts facts(instant now) const;
  group_health assess(const replica_set::replica& r, const host_facts& facts) const;

 private:
  const node_id id_;
  const node_config config_;
  const std::weak_ptr<host_context> host_;
  const std::shared_ptr<host_links> links_;
  stall_times stalls_;
};

}  // namespace troupe::monitoring
