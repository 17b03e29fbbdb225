// Keeps an evaluation within the cluster's agreed types, so that any member can lead after it. If
// it needs wider types, or a decision is due anyway, it ends with that decision instead.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/entities/program/outcome.h"
#include "actors/entities/program/shard_program.h"
#include "actors/programs/agreement/command_filter.h"

namespace troupe::entity_detail {

// It is valid until the agreed types or the members change.
class outcome_encoder {
 public:
  outcome_encoder(const shard_program& program, command_format::readers members);

  // The command for the log; empty if there is none.
  const std::string& decision() const { return decision_; }
  // As command_format::filter.
  std::optional<frames> filter(frames_view commands) { return filter_(commands); }
  // Converts the state and the effects to the agreed types. Precondition: there is no decision.
  absl::Status encode(entity_outcome& o);
  absl::Status encode_row(type_hash type, std::string& row);
  // Checks that each member could pass the result on to the request's sender.
  absl::Status check_result(const addressed_message& request, std::string_view result) const;

 private:
  using conversion = absl::StatusOr<codec::conversion>;
  // From the leader's results to those of a member with other types.
  struct result_readers {
    node_id member;
    translator for_clients, for_entities;
  };

  const command_format::readers& with_decide(command_format::readers& members);
  absl::Status encode_state(type_hash type, std::string& state);
  absl::Status encode_effect(entity_effect& effect);
  // The value begins at `offset`.
  absl::Status encode_value(type_hash id, std::string& bytes, size_t offset);
  absl::Status decide_after(const absl::Status& widened);

  const shard_program& program_;
  std::string decision_;
  type_agreement agreement_;
  command_filter filter_;
  std::map<type_hash, conversion> states_, messages_;
  std::vector<result_readers> others_;
};

}  // namespace troupe::entity_detail
