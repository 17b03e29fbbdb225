// When a cluster may switch to another machine version, which numbers the rules of its program, or
// to another cluster version, which numbers the formats of Troupe: once every member supports it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "../../proto/machine_entries.h"
#include "membership.h"

namespace troupe::core {

// What a node says about its program.
struct version_offer {
  version_range supported;
  bool on_order = false;  // the cluster must not switch by itself
  uint64_t format = 0;    // a hash of the description of its commands; 0: it has none
  cluster_version cluster = cluster_version::newest;

  bool operator==(const version_offer&) const = default;
};

// The offers of the members, as a leader has heard them.
class version_offers {
 public:
  // An offer counts for `lifetime`: a member that is silent may be on its way to an older program.
  version_offers(node_id self, version_offer own, duration lifetime, bool is_first_leader = false)
      : self_(self), own_(own), lifetime_(lifetime), is_new_(is_first_leader) {}

  // A cluster is new until its first leader logs a command. It has no data to roll back to, so none
  // of its versions waits for an order.
  void on_commands() { is_new_ = false; }
  bool is_new() const { return is_new_; }
  // A new cluster has waited long enough, and takes its cluster version from the founders that
  // answer.
  void skip_silent_founders() { skips_silent_ = true; }

  void hear(node_id from, const version_offer& offer, instant now);
  bool has_offer(node_id id, instant now) const { return offer_of(id, now) != nullptr; }

  // Why the cluster cannot switch to `to`; empty: it can.
  std::string obstacle(machine_version to, const membership& members, instant now) const;
  // Whether all members answer, and none of them needs an order.
  bool may_switch_by_itself(const membership& members, instant now) const;
  // The newest version that all members support; 0 while one does not answer.
  machine_version common(const membership& members, instant now) const;
  // The same, but also 0 if the cluster must not switch to it by itself.
  machine_version automatic(const membership& members, instant now) const;
  // Whether no member that answers lacks this version.
  bool is_unopposed(machine_version to, const membership& members, instant now) const;

  // The newest cluster version that all members support; `none` while one does not answer.
  cluster_version common_cluster_version(const membership& members, instant now) const;
  // The version to which the cluster may rise by itself; `none` if it must not.
  cluster_version automatic_cluster_version(const membership& members, instant now) const;
  // What the member has offered last, however long ago.
  std::optional<cluster_version> supported_by(node_id id) const;

 private:
  bool needs_order(const version_offer& of_member) const { return of_member.on_order && !is_new_; }
  cluster_version version_of_answering(const membership& members, instant now) const;
  const version_offer* offer_of(node_id id, instant now) const;

  node_id self_;
  version_offer own_;
  duration lifetime_;
  bool is_new_;
  bool skips_silent_ = false;
  instant changed_ = {};
  std::map<node_id, std::pair<version_offer, instant>> heard_;
};

}  // namespace troupe::core
