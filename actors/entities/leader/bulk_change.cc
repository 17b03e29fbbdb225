#include "actors/entities/leader/bulk_change.h"

#include "absl/strings/str_cat.h"
#include "actors/entities/workflows/run_entries.h"
#include "actors/protocol/recorder/key_text.h"
#include "actors/runtime/compat/errors.h"

namespace troupe::entity_detail {
namespace {

std::string request_for(const shard_program& program, const entity_id& run,
                        bulk_change::action what) {
  if (what == bulk_change::action::cancel) return entry_of_request(program, run, cancel_workflow());
  if (what == bulk_change::action::retry) return entry_of_request(program, run, retry_workflow());
  return entry_of_request(program, run, erase_workflow());
}

// Returns why it has skipped the entity, or nothing.
std::string change_one(outcome_maker& maker, const entity_id& entity, const bulk_change& asked) {
  const auto& program = maker.draft().program();
  const auto stored = maker.draft().find(entity);
  if (!stored) return "it does not exist";
  if (!program.is_workflow(entity.type)) {
    maker.add_outcome({entity, {state_change::kind::erased}});
    return "";
  }
  if (asked.phase && *asked.phase != phase_in(stored->bytes)) return "its phase has changed";
  const auto entry = request_for(program, entity, asked.what);
  const auto handled = maker.handle(program.address(entry).value());
  return handled.error ? compat::to_plain(handled.error).text : "";
}

}  // namespace

std::string change_many(outcome_maker& maker, const bulk_change& asked) {
  const auto refuse = [](raft_errc code, absl::string_view why) {
    return error_result(make_error(code, std::string(why)));
  };
  const auto& program = maker.draft().program();
  const auto id = program.type_named(asked.type);
  if (!id.ok()) return refuse(raft_errc::invalid, id.status().message());
  if (asked.what != bulk_change::action::erase && !program.is_workflow(*id))
    return refuse(raft_errc::invalid, asked.type + " is no workflow");
  if (asked.what > bulk_change::action::erase)
    return refuse(raft_errc::invalid, "this release does not know that action");
  if (maker.draft().store().content().is_frozen)
    return refuse(raft_errc::not_ready, "an operator has frozen the entities");
  bulk_result done;
  for (const auto& key : asked.keys) {
    if (!maker.take_turn(turns::source::bulk_change)) break;
    ++done.taken;
    const auto why = change_one(maker, {*id, key}, asked);
    if (why.empty())
      ++done.changed;
    else if (done.error.empty())
      done.error = absl::StrCat(key_text(key), ": ", why);
  }
  return result_with(done);
}

}  // namespace troupe::entity_detail
