// The handlers of a workflow's entity, without its types. Each notes its event in the journal, lets
// the function go on, and finishes the write unless it returns an error.
#pragma once

#include <optional>
#include <string>

#include <caf/expected.hpp>

#include "../replica/entity_write.h"
#include "workflow_type.h"

namespace troupe::entity_detail {

// The first and the third take the value from the write's message.
caf::expected<void> start_run(entity_write& write, const workflow_type& type);
caf::expected<void> cancel_run(entity_write& write, const workflow_type& type,
                               const cancel_workflow& m);
caf::expected<void> give_message_to_run(entity_write& write, const workflow_type& type,
                                        type_hash message, const std::string& schema);
struct message_to_run {
  type_hash type = 0;
  const std::string& schema;
  std::string_view bytes;
};
caf::expected<void> start_run_with(entity_write& write, const workflow_type& type,
                                   std::string_view input, const message_to_run& message);
caf::expected<void> retry_run(entity_write& write, const workflow_type& type);
caf::expected<void> erase_run(entity_write& write, const workflow_type& type);
void give_answer_to_run(entity_write& write, const workflow_type& type, const step_answer& answer);
void tell_run_of_other(entity_write& write, const workflow_type& type, const run_ended& m);
// Fails while the run is stopped or an undo step fails, so that operators see it.
caf::expected<void> wake_run(entity_write& write, const workflow_type& type,
                             const workflow_timer& m);

// The bytes of the result, or the error that the read workflow_result gives.
caf::expected<std::string> result_of_run(const entity_write& read, const workflow_type& type);
// The bytes of the progress in this type, if the function has reported any.
caf::expected<std::optional<std::string>> progress_of_run(const entity_write& read,
                                                          const codec::description& type);

}  // namespace troupe::entity_detail
