// The command_format of a shard.
#pragma once

#include <optional>
#include <string_view>

#include "actors/programs/agreement/actor_format.h"
#include "actors/programs/description/own_request.h"

namespace troupe::entity_detail {

class shard_format final : public actor_format {
 public:
  explicit shard_format(const actor_description& program)
      : actor_format(program, {}), types_(program.types) {}

  bool logs_outcomes() const override { return true; }
  std::string_view privileged_command(std::string_view command) const override;
  release_review review_release(const predecessor& before) const override;
  release_review review_state(machine& loaded) const override;

 private:
  const program_types& types_;
};

// Only a leader approves an entry, so no client can forge an outcome.
bool has_outcomes_of_leader(const own_entry& entry);

}  // namespace troupe::entity_detail
