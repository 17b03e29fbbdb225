// How a leader gets the messages of one envelope's types into the agreed types.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/programs/agreement/message_check.h"

namespace troupe {

// It is valid until the agreed types change.
class envelope_plan {
 public:
  // One of the types that the envelope describes.
  struct sent_type {
    // Whether every message of this type fits the agreed one as it is.
    bool keeps_bytes() const { return to_agreed && to_agreed->keeps_bytes(); }
    // The body in the agreed type; nullopt if it does not fit.
    std::optional<std::string> convert(std::string_view body) const;
    // As in idempotent_request, but the same for senders whose numbers have different widths.
    // Nullopt: the sender's own will do.
    std::optional<uint64_t> fingerprint_of(std::string_view body) const;

    std::string schema;
    bool is_agreed = false;
    bool is_as_own = false;  // as in message_check
    // The sender has other initial values than the leader for fields that are not agreed. The
    // conversion would drop a value that the members then replace by theirs.
    bool wants_all_fields = false;
    std::optional<codec::conversion> to_agreed = {};
    // The first agreed type, if the sender has wider numbers.
    std::optional<std::pair<codec::schema, codec::conversion>> narrower = {};
  };

  // `types` is an encoded used_types. Both references must outlive this object.
  envelope_plan(const std::string& types, const actor_description& own,
                const type_agreement& members);

  // For the envelope in the log.
  const std::string& logged_types() const { return logged_types_; }
  const message_check& as_sent() const { return as_sent_; }
  const message_check& as_logged() const { return as_logged_; }
  // Null if the envelope does not describe it.
  sent_type* find(type_hash id) {
    const auto found = types_.find(id);
    return found != types_.end() ? &found->second : nullptr;
  }

 private:
  std::string plan_types(const std::string& types, const program_types& own,
                         const agreed_types* agreed);

  std::map<type_hash, sent_type> types_;
  std::string logged_types_;
  message_check as_sent_, as_logged_;
};

absl::StatusOr<codec::conversion> conversion_for_log(const std::string& sent,
                                                     const message_type& agreed);

}  // namespace troupe
