// When a cluster may switch to another machine version: once every member supports it.
#pragma once

#include <map>
#include <string>

#include "../../proto/machine_entries.h"
#include "membership.h"

namespace troupe::core {

// What a node says about its program. A release without versions says nothing, which means this
// default.
struct version_offer {
  version_range supported;
  bool on_order = false;  // the cluster must not switch by itself
  uint64_t format = 0;    // a hash of the description of its commands; 0: it has none

  bool operator==(const version_offer&) const = default;
};

// The offers of the members, as a leader has heard them.
class version_offers {
 public:
  // An offer counts for `lifetime`: a member that is silent may be on its way to an older program.
  version_offers(node_id self, version_offer own, duration lifetime)
      : self_(self), own_(own), lifetime_(lifetime) {}

  void hear(node_id from, const version_offer& offer, instant now);

  // Why the cluster cannot switch to `to`; empty: it can.
  std::string obstacle(machine_version to, const membership& members, instant now) const;
  // The newest version that it switches to by itself; 0: none. All members must have answered since
  // the last offer changed: one may have stopped just before. A new cluster has nothing to roll
  // back to, so it needs no order.
  machine_version automatic(const membership& members, bool is_new, instant now) const;
  // Whether no member that answers lacks this version.
  bool is_unopposed(machine_version to, const membership& members, instant now) const;

 private:
  const version_offer* offer_of(node_id id, instant now) const;

  node_id self_;
  version_offer own_;
  duration lifetime_;
  instant changed_ = {};
  std::map<node_id, std::pair<version_offer, instant>> heard_;
};

}  // namespace troupe::core
