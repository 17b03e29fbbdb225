// How a leader changes the cluster's agreed types (types/agreed_types.h).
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
#include "actors/replicated/types/agreed_types.h"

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
  // A member that runs a release which exits at entries with this id; 0 if none is known.
  node_id unaware_of(own_entry_id id) const;
  command_format::member_review review() const;

  // Each of the following functions may change agreed(). The caller then logs it.

  // Makes the decisions that wait for no message: the first one, that for a new machine version,
  // and retirements. They need the descriptions of all members. Returns whether it has made one.
  bool catch_up();
  // Replaces a type by what all members can read, if that `suffices`.
  using test = std::function<absl::Status(const message_type&)>;
  absl::Status widen(type_hash id, const test& suffices);
  // Decides to bound the caller_table, once no member runs a release that keeps all callers.
  // Returns whether this call has made the decision.
  bool begin_bounding_callers();

 private:
  std::vector<const program_types*> programs() const;
  // Whether every member has described its program, and none runs a release before 0.5.0.
  bool has_all_current() const { return has_all_ && !unaware_of(own_entry_id::since_0_5); }
  absl::StatusOr<message_type> common_type(type_hash id) const;
  void note_first_schema(type_hash id, const std::string& before, const std::string& next);
  void adopt(type_hash id, message_type type);
  void widen_all();
  bool retire();
  std::string other_initial_value(const program_types& other) const;

  const actor_description* own_;
  bool has_all_, may_upgrade_;
  machine_version version_;
  std::optional<agreed_types> agreed_;
  std::vector<member> others_;
  std::map<node_id, std::string> refused_;
  node_id undescribed_;  // a member that runs release 0.3.0
};

}  // namespace troupe
