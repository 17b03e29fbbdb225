// The command_format of a shard, and the two commands with which its leader opens each evaluation.
#pragma once

#include <optional>
#include <string_view>

#include "actors/replicated/agreement/actor_format.h"
#include "actors/replicated/types/agreed_types.h"
#include "actors/replicated/types/own_request.h"

namespace troupe::entity_detail {

class shard_format : public actor_format {
 public:
  explicit shard_format(const actor_description& program) : actor_format(program, {}) {}

  bool logs_outcomes() const override { return true; }
  frames opening_for(const readers& members) const override;
  std::string_view privileged_command(std::string_view command) const override;
  release_review review_state(machine& loaded) const override;
};

// Only a leader approves an entry, so no client can forge an outcome.
bool has_outcomes_of_leader(const own_entry& entry);

inline constexpr uint32_t opening_size = 2;

// The payload of shard_request::members, if the commands begin with an opening.
std::optional<std::string_view> members_in(frames_view commands);
// Decodes that payload, which lacks the machine's last decision. Throws if it is malformed.
command_format::readers readers_in(std::string_view members,
                                   const std::optional<agreed_types>& agreed);
// The replacements of an evaluation that logs only a decision. `count` includes the opening.
void replace_by_decision(std::string_view decision, uint32_t count, frames& replacements);

}  // namespace troupe::entity_detail
