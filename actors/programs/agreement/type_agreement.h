// How a leader changes the cluster's agreed types (description/agreed_types.h).
//
// The first decision has what all members can read. After that a type is widened only when a
// message needs it, so a release can be rolled back until its additions are used. A member that
// cannot read the agreed types is refused, and has no say. Before the first decision, so is one
// whose types contradict the leader's; format_guard sees to it that the rest is a quorum.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/command_format.h"
#include "actors/programs/description/agreed_types.h"

namespace troupe {

class type_agreement {
 public:
  struct member {
    node_id id;
    program_types types;
  };

  // `own` must outlive this object.
  type_agreement(const actor_description& own, const command_format::readers& members);

  // Null until the first decision.
  const agreed_types* agreed() const { return agreed_ ? &*agreed_ : nullptr; }
  // The members whose types are not the leader's, without the refused ones.
  const std::vector<member>& others() const { return others_; }
  command_format::member_review review() const;

  // Each of the following functions may change agreed(). The caller then logs it.

  // Makes the decisions that wait for no message: the first one, that for a new machine version,
  // and retirements. All but the first in a log of outcomes need the descriptions of all members.
  // It also records the cluster version, the versions of keyed types and the leader's program.
  // Returns whether agreed() has changed.
  bool catch_up();
  // Replaces a type by what all members can read, if that `suffices`.
  using test = std::function<absl::Status(const message_type&)>;
  absl::Status widen(type_hash id, const test& suffices);
  // The same for the state. The test gets its schema.
  absl::Status widen_state(const test& suffices);
  // Decides to bound the caller_table. Returns whether this call has made the decision.
  bool begin_bounding_callers();

 private:
  std::vector<const program_types*> programs() const;
  absl::StatusOr<message_type> common_type(type_hash id) const;
  void note_first_schema(type_hash id, const std::string& before, const std::string& next);
  void adopt(type_hash id, message_type type);
  void widen_all();
  std::optional<std::string> common_state() const;
  void adopt_state(const std::string& schema);
  bool retire();
  bool retire_keyed_types();
  bool raise_keyed_versions();
  std::string other_initial_value(const program_types& other) const;

  const actor_description* own_;
  bool has_all_, may_switch_;
  cluster_version cluster_;
  machine_version version_;
  std::optional<agreed_types> agreed_;
  std::vector<member> others_;
  std::map<node_id, std::string> refused_;
};

}  // namespace troupe
