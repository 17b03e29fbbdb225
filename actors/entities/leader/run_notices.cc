#include "actors/entities/leader/run_notices.h"

#include "actors/entities/workflows/run_entries.h"
#include "actors/runtime/compat/errors.h"

namespace troupe::entity_detail {

std::string notify_run(outcome_maker& maker, const entity_id& run, const workflow_timer& notice) {
  const auto& program = maker.draft().program();
  if (!program.is_workflow(run.type)) return {};
  const auto entry = entry_of_timer(program, run, notice);
  const auto handled = maker.handle(program.address(entry).value());
  return handled.error ? compat::to_plain(handled.error).text : "";
}

}  // namespace troupe::entity_detail
