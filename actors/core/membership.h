// The members of a cluster: one quorum tree, or several while joint, and the address of every node.
//
// A membership takes effect when it is appended, not when it is committed (thesis 4.1).
#pragma once

#include <map>
#include <ostream>
#include <set>
#include <string>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>

#include "../../proto/cluster_version.h"
#include "../../proto/ids.h"
#include "quorum.h"
#include "vote_order.h"

namespace troupe::core {

// A random number that tells a cluster from an earlier one at the same addresses, whose first
// membership and cluster id are the same. Leaders keep it in the membership (founding_choice.h).
// 0: not known.
using founding_id = strong<struct founding_id_tag>;

constexpr bool are_different_foundings(founding_id a, founding_id b) { return a && b && a != b; }

// What the cluster knows of one node.
struct member {
  std::string address;  // host:port of its raft port
  // Identifies the node's data directory: a random number that is drawn when the directory is
  // created. A node that comes back with another one has forgotten its promises and its log, so it
  // is refused under its old id. 0: not known yet, any directory is accepted.
  uint64_t incarnation = 0;
  uint32_t priority = 0;  // a hint: nodes with a greater priority lead rather than others
  // A committed entry that the node wrote after its last start. A directory that lacks it is an
  // older copy, and is refused (registrar.h). Empty: none is registered.
  log_id acknowledged = {};
  // Of a node that once was a cluster by itself, and may found another one if its disk is lost:
  // since when it is at this address. 0: it never was. `moved`: it was not found there yet.
  static constexpr log_time moved{UINT64_MAX};
  log_time founded = {};
  // It votes and counts for commits, but does not lead; see membership::may_lead.
  bool never_campaigns = false;
  // Any bytes of the program, such as a zone or the address of its own service.
  static constexpr size_t max_data_bytes = 1024;
  std::string data = {};

  bool operator==(const member&) const = default;
};

// What a membership says about the data directory of a node; the fields are those of `member`.
struct known_directory {
  uint64_t incarnation = 0;
  log_id acknowledged;
  log_time founded;

  // Whether a directory with this incarnation, whose log has reached `last`, is an older copy.
  bool outdates(uint64_t of, const log_id& last) const {
    return of == incarnation && last < acknowledged;
  }
  bool operator==(const known_directory&) const = default;
};

class membership {
 public:
  membership() = default;
  // Nodes in no config are learners. The constructor does not check its arguments; see check().
  membership(std::vector<quorum> configs, std::map<node_id, member> nodes);
  membership(std::vector<quorum> configs, const std::map<node_id, std::string>& addresses);

  // The usual first membership: a majority of `addresses`.
  static membership of_majority(const std::map<node_id, std::string>& addresses);

  bool empty() const { return configs_.empty(); }
  bool joint() const { return configs_.size() > 1; }
  bool is_voter(node_id id) const;
  // True for a voter without `never_campaigns`. If all voters have that mark, as on the way to
  // other voters, it does not count.
  bool may_lead(node_id id) const;
  bool has_campaigner() const;
  bool contains(node_id id) const { return nodes_.contains(id); }
  // 0 also when `id` is not a member.
  uint64_t incarnation_of(node_id id) const;
  // False when the cluster knows `id` with another data directory.
  bool admits(node_id id, uint64_t incarnation) const;
  // False also when the directory, whose log has reached `last`, is an older copy.
  bool admits(node_id id, uint64_t incarnation, const log_id& last) const;
  // Empty when `id` is not a member.
  known_directory directory_of(node_id id) const;
  std::set<node_id> voters() const;
  std::set<node_id> learners() const;
  const std::vector<quorum>& configs() const { return configs_; }
  // Every voter and learner.
  const std::map<node_id, member>& nodes() const { return nodes_; }

  // True when the nodes are a quorum in every config (thesis 4.3). Never true while empty.
  bool satisfied(quorum_kind kind, absl::FunctionRef<bool(node_id)> present) const;
  // Whether the nodes can elect one of them and commit without the others.
  bool can_serve(absl::FunctionRef<bool(node_id)> present) const;
  // The least value of quorum::held_by in all configs.
  uint64_t held_by(quorum_kind kind, absl::FunctionRef<uint64_t(node_id)> value) const;

  // Ok when every config is valid, every voter has an address, the data fits, and all ids are ≥ 1;
  // else kInvalidArgument with the reason.
  absl::Status check(vote_mode mode) const;

  // 0 unless the membership comes from the log. Comparisons ignore it.
  founding_id founding() const { return founding_; }
  void set_founding(founding_id id) { founding_ = id; }
  // Likewise `none` unless it comes from the log, and ignored by comparisons.
  cluster_version version() const { return version_; }
  void set_version(cluster_version v) { version_ = v; }
  // The same configs, founding id and version, with other facts about the nodes.
  membership with_nodes(std::map<node_id, member> nodes) const;

  bool operator==(const membership& other) const {
    return configs_ == other.configs_ && nodes_ == other.nodes_;
  }

 private:
  std::vector<quorum> configs_;
  std::map<node_id, member> nodes_;
  founding_id founding_;
  cluster_version version_ = cluster_version::none;
};

// majority(1,2,3) + majority(3,4,5) learners {6}
std::ostream& operator<<(std::ostream& out, const membership& m);

}  // namespace troupe::core
