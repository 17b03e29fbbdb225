// When the other hosts last answered a pulse, and which of them count as up. The host's coordinator
// writes it, and its replicas read it.
//
// Thread safe.
#pragma once

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "actors/core/membership.h"
#include "actors/core/timing.h"

namespace troupe {

class pulse_table {
 public:
  explicit pulse_table(const core::timing& timing) : timeout_(2 * timing.lease()) {}

  duration timeout() const { return timeout_; }
  duration period() const { return timeout_ / 6; }
  void note(node_id host, instant at) {
    const std::lock_guard lock(mutex_);
    heard_[host] = at;
    up_.insert(host);
  }
  void note_address(node_id host, const std::string& address) {
    const std::lock_guard lock(mutex_);
    addresses_[host] = address;
  }
  // Where `host` answers; empty unless it is up.
  std::string address_of(node_id host) const {
    const std::lock_guard lock(mutex_);
    return up_.contains(host) && addresses_.contains(host) ? addresses_.at(host) : "";
  }
  void note_lost(node_id host) {
    const std::lock_guard lock(mutex_);
    up_.erase(host);
  }
  // When `host` last answered a pulse, or instant::min() if it never has.
  instant last(node_id host) const {
    const std::lock_guard lock(mutex_);
    const auto it = heard_.find(host);
    return it == heard_.end() ? instant::min() : it->second;
  }
  bool is_up(node_id host) const {
    const std::lock_guard lock(mutex_);
    return up_.contains(host);
  }
  // Whether `self` and the hosts that are up form a quorum of the given kind.
  bool has_quorum(const core::membership& members, core::quorum_kind kind, node_id self) const {
    return members.satisfied(kind, [&](node_id id) { return id == self || is_up(id); });
  }

  // What each known host supports; `none` if it has not answered. Returns whether that has changed.
  bool set_versions(const std::map<node_id, cluster_version>& of_hosts) {
    const std::lock_guard lock(mutex_);
    return std::exchange(versions_, of_hosts) != of_hosts;
  }
  // The newest cluster version that bars none of the hosts outside of a group. A group rises no
  // further by itself, or it could not move to those hosts during a rolling upgrade.
  cluster_version version_for_others(const core::membership& members) const {
    const std::lock_guard lock(mutex_);
    auto common = cluster_version::newest;
    for (const auto& [host, version] : versions_)
      if (!members.contains(host)) common = std::min(common, version);
    return std::max(common, cluster_version::oldest_peer);
  }
  // A new group does not wait for the hosts that have never answered.
  cluster_version version_for_new_group() const {
    const std::lock_guard lock(mutex_);
    auto common = cluster_version::newest;
    for (const auto& [host, version] : versions_)
      if (version != cluster_version::none) common = std::min(common, version);
    return common;
  }

 private:
  const duration timeout_;
  mutable std::mutex mutex_;
  std::map<node_id, instant> heard_;
  std::set<node_id> up_;
  std::map<node_id, std::string> addresses_;
  std::map<node_id, cluster_version> versions_;
};

}  // namespace troupe
