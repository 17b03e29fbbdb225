// One pass in which a host gives leaderships to hosts that have fewer.
#pragma once

#include <algorithm>
#include <map>
#include <set>

#include "actors/core/membership.h"

namespace troupe {

class leader_balance {
 public:
  // `own` is the number of groups that this host leads. `others` has that number for each host that
  // accepts more leaderships.
  //
  // Other hosts transfer leaderships to the same receivers at the same time. So this host closes
  // only its share of each difference; otherwise a receiver would end up with too many.
  leader_balance(node_id self, size_t own, const std::map<node_id, size_t>& others,
                 size_t max_transfers)
      : self_(self), max_transfers_(max_transfers), own_(own) {
    for (const auto& [id, leads] : others)
      if (transfer_evens_out(own, leads))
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
      const bool is_eligible =
          members.may_lead(id) && !absent.contains(id) &&
          members.nodes().at(id).priority >= members.nodes().at(self_).priority;
      if (is_eligible && (!best || taker.leads < takers_.at(best).leads)) best = id;
    }
    if (!best) return {};
    ++given_;
    --own_;
    ++takers_.at(best).leads;
    --takers_.at(best).quota;
    std::erase_if(takers_, [&](const auto& t) {
      return t.second.quota == 0 || !transfer_evens_out(own_, t.second.leads);
    });
    return best;
  }

 private:
  struct taking_host {
    size_t leads = 0;
    size_t quota = 0;  // how many more leaderships it may get in this pass
  };

  // With a difference of one, a transfer would only swap the two counts, and the leadership would
  // move back and forth.
  static bool transfer_evens_out(size_t giver_leads, size_t taker_leads) {
    return taker_leads + 1 < giver_leads;
  }

  const node_id self_;
  const size_t max_transfers_;
  size_t own_, given_ = 0;
  std::map<node_id, taking_host> takers_;
};

}  // namespace troupe
