// The entries of the timers and calls that the library makes for a run.
#pragma once

#include <string>

#include "actors/entities/replica/entity_write.h"
#include "actors/entities/workflows/workflow_messages.h"

namespace troupe::entity_detail {

std::string entry_of_timer(const shard_program& program, const entity_id& run,
                           const workflow_timer& timer);
// As from a client. `name` is the message's log name.
std::string entry_of_request(const shard_program& program, const entity_id& run,
                             std::string_view name, const std::string& message);
template <class M>
std::string entry_of_request(const shard_program& program, const entity_id& run, const M& message) {
  return entry_of_request(program, run, M::log_name, codec::encode(message));
}
// These two are for the run that is being handled. The first returns the timer's id.
uint64_t set_timer(entity_write& write, workflow_timer::purpose what, timer_delay delay);
// It does nothing if the program has dropped that type.
void send_to_run(entity_write& write, const entity_id& run, const run_ended& message);

// The journal_step::request_hash of a step with this target. `of_message` is a
// codec::hash_of_value.
uint64_t hash_of_request(const entity_id& target, type_hash wrapper, uint64_t of_message);
// The same for a step that starts this run.
uint64_t hash_of_start(const shard_program& program, const entity_id& run, uint64_t of_input);

}  // namespace troupe::entity_detail
