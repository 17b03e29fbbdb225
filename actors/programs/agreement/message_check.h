// Whether the leader and the other members can read the messages of one envelope as they are.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/programs/agreement/type_agreement.h"

namespace troupe {

class message_check {
 public:
  // `types` is an encoded used_types. A message that it does not name is not converted, so it must
  // mean the same to every member. Both references must outlive this object.
  message_check(const std::string& types, const actor_description& own,
                const type_agreement& members);

  // Whether the sender has the leader's schema. It has then decoded the message itself.
  bool is_as_own(type_hash id) const { return is_described(id) && as_own_.at(id); }
  // An error is the reason for the sender. It is kUnavailable if the end of a rollout removes it.
  absl::Status at_leader(const message_entry& entry) const;
  absl::Status at_all(const message_entry& entry) const;

 private:
  absl::Status check_not_retired(type_hash id) const;
  bool is_described(type_hash id) const { return as_own_.contains(id); }
  absl::Status at_member(const program_types& types, const translator& to_member,
                         const message_entry& entry) const;

  const actor_description* own_;
  const type_agreement* members_;
  std::map<type_hash, bool> as_own_;
  translator to_own_;
  std::vector<translator> to_others_;
};

}  // namespace troupe
