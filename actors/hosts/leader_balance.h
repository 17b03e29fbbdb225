// One pass in which a host gives leaderships to hosts that have fewer.
#pragma once

#include <algorithm>
#include <map>
#include <set>

#include "actors/core/membership.h"

namespace troupe {

class leader_balance {
 public:
  // `others`: how many groups each host leads that may lead more. Other hosts give to the same
  // ones at the same time, so each closes only its part of a difference.
  leader_balance(node_id self, size_t own, const std::map<node_id, size_t>& others,
                 size_t max_transfers)
      : self_(self), max_transfers_(max_transfers), own_(own) {
    for (const auto& [id, leads] : others)
      if (leads + 1 < own)
        takers_[id] = {leads, std::max<size_t>((own - leads) / (others.size() + 1), 1)};
  }

  bool is_done() const { return takers_.empty() || given_ == max_transfers_; }
  size_t given() const { return given_; }

  // The voter that should lead this group; 0: this host. `absent` replicas cannot take over,
  // although their hosts are up.
  node_id successor(const core::membership& members, const std::set<node_id>& absent = {}) {
    if (is_done() || members.joint() || !members.contains(self_)) return {};
    node_id best;
    for (const auto& [id, taker] : takers_) {
      const bool may = members.is_voter(id) && !absent.contains(id) &&
                       members.nodes().at(id).priority >= members.nodes().at(self_).priority;
      if (may && (!best || taker.leads < takers_.at(best).leads)) best = id;
    }
    if (!best) return {};
    ++given_;
    --own_;
    ++takers_.at(best).leads;
    --takers_.at(best).takes;
    std::erase_if(takers_,
                  [&](const auto& t) { return t.second.takes == 0 || t.second.leads + 1 >= own_; });
    return best;
  }

 private:
  struct taking_host {
    size_t leads = 0, takes = 0;
  };

  const node_id self_;
  const size_t max_transfers_;
  size_t own_, given_ = 0;
  std::map<node_id, taking_host> takers_;
};

}  // namespace troupe
