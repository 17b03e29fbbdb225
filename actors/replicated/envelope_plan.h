// How a leader gets the messages of one envelope's types into the agreed types.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/replicated/message_check.h"

namespace troupe {

// It is valid until the agreed types change.
class envelope_plan {
 public:
  // `types` is an encoded used_types. Both references must outlive this object.
  envelope_plan(const std::string& types, const actor_description& own,
                const type_agreement& members);

  // For the envelope in the log.
  const std::string& logged_types() const { return logged_types_; }
  const message_check& as_sent() const { return as_sent_; }
  const message_check& as_logged() const { return as_logged_; }

  bool describes(type_hash id) const { return types_.contains(id); }
  // The other functions are for the types that it describes.
  const std::string& sent_schema(type_hash id) const { return types_.at(id).schema; }
  bool is_agreed(type_hash id) const { return types_.at(id).is_agreed; }
  // Whether every message of this type fits the agreed one as it is.
  bool keeps(type_hash id) const;
  // Whether the sender has other initial values than the leader for fields that are not agreed. The
  // conversion would drop a value that the members then replace by theirs.
  bool has_other_initial_values(type_hash id) const {
    return types_.at(id).has_other_initial_values;
  }
  // The message's body in the agreed type; nullopt if it does not fit.
  std::optional<std::string> convert(const message_entry& entry) const;

 private:
  struct sent_type {
    std::string schema;
    bool is_agreed = false, has_other_initial_values = false;
    std::optional<codec::conversion> to_agreed;
  };

  std::string plan_types(const std::string& types, const program_types& own,
                         const agreed_types* agreed);

  std::map<type_hash, sent_type> types_;
  std::string logged_types_;
  message_check as_sent_, as_logged_;
};

absl::StatusOr<codec::conversion> conversion_for_log(const std::string& sent,
                                                     const message_type& agreed);

}  // namespace troupe
