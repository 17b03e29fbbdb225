#include "actors/entities/workflows/run_entries.h"

#include <bit>
#include <utility>

#include "absl/strings/str_cat.h"

namespace troupe::entity_detail {
namespace {

type_hash wrapper_for_run(const shard_program& program, const entity_id& run,
                          const std::string& name) {
  return id_of_name(absl::StrCat(program.at(run.type).name, "/", name));
}

}  // namespace

std::string entry_of_timer(const shard_program& program, const entity_id& run,
                           const workflow_timer& timer) {
  std::string entry;
  begin_entry(wrapper_for_run(program, run, "timer/" + std::string(workflow_timer::log_name)), {},
              entry);
  entry += prefix_of_timer(run.key, timer.id);
  codec::append(entry, timer);
  return entry;
}

std::string entry_of_request(const shard_program& program, const entity_id& run,
                             std::string_view name, const std::string& message) {
  std::string entry;
  begin_entry(wrapper_for_run(program, run, std::string(name)), {}, entry);
  return entry + prefix_of_request(run.key) + message;
}

uint64_t set_timer(entity_write& write, workflow_timer::purpose what, timer_delay delay) {
  auto entry = entry_of_timer(write.program(), write.self(), {what, write.next_id()});
  return write.add_timer(delay, std::move(entry), /*is_readable=*/true);
}

void send_to_run(entity_write& write, const entity_id& run, const run_ended& message) {
  const auto& program = write.program();
  if (program.find(run.type) == nullptr) return;
  const auto wrapper = wrapper_for_run(program, run, std::string(run_ended::log_name));
  if (!program.messages().contains(wrapper)) return;
  std::string entry;
  begin_entry(wrapper, {}, entry);
  entry += prefix_of_request(run.key, write.self());
  codec::append(entry, message);
  write.add_call(run, std::move(entry), /*is_readable=*/true);
}

uint64_t hash_of_request(const entity_id& target, type_hash wrapper, uint64_t of_message) {
  return of_message ^ std::rotl(codec::hash_of(target.key), 1) ^
         (uint64_t{wrapper} << 32 | target.type);
}

// The input has the name of its workflow.
uint64_t hash_of_start(const shard_program& program, const entity_id& run, uint64_t of_input) {
  return hash_of_request(run, wrapper_for_run(program, run, program.at(run.type).name), of_input);
}

}  // namespace troupe::entity_detail
