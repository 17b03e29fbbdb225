// What the planner has last told this host (placement/README.md). Thread safe.
#pragma once

#include <algorithm>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "actors/hosts/host_links.h"
#include "troupe/proto/host.pb.h"

namespace troupe {

// The system group, whose leader's host runs the planner.
inline constexpr char system_group[] = "troupe.hosts", system_kind[] = "troupe::hosts";

class last_announcement {
 public:
  explicit last_announcement(std::shared_ptr<host_links> links) : links_(std::move(links)) {}

  // Its hosts become this host's `cluster`. False if it is outdated, of another cluster, or has no
  // hosts.
  bool set(const proto::Announcement& next, instant now) {
    const std::lock_guard lock(mutex_);
    const auto &cluster_map = next.cluster_map(), &known = last_.cluster_map();
    if (cluster_map.id() == 0 || !links_->identity()->adopt(cluster_map.id()) ||
        cluster_map.hosts().empty() ||
        std::pair(cluster_map.generation(), cluster_map.version()) <
            std::pair(known.generation(), known.version()))
      return false;
    host_addresses cluster;
    for (const auto& host : cluster_map.hosts()) cluster[node_id(host.id())] = host.address();
    links_->set_cluster(std::move(cluster));
    last_ = next;
    at_ = now;
    return true;
  }

  // Nothing unless the hosts manage themselves.
  std::optional<proto::Announcement> get(instant now) const {
    const std::lock_guard lock(mutex_);
    if (!last_.has_cluster_map()) return std::nullopt;
    auto copy = last_;
    copy.set_age_ms(std::max(now - at_, duration()) / std::chrono::milliseconds(1));
    return copy;
  }

 private:
  const std::shared_ptr<host_links> links_;
  mutable std::mutex mutex_;
  proto::Announcement last_;
  instant at_;
};

}  // namespace troupe
