#include "actors/entities/workflows/journal_report.h"

#include <array>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/entities/workflows/replay.h"
#include "actors/runtime/compat/errors.h"
#include "actors/types/json/json.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// An import may have any journal.
std::string json_of_value(const journal& j, const journal_value& value) {
  const auto schema =
      codec::schema::parse(value.schema < j.schemas.size() ? j.schemas[value.schema] : "");
  return schema ? codec::to_json(*schema, value.bytes).value_or("null") : "null";
}

std::string json_of_step(const journal& j, const journal_step& s) {
  using codec::json_of_text;
  static constexpr std::array kinds{"call",  "task",  "sleep",  "receive",
                                    "start", "value", "on_undo"};
  auto text = absl::StrCat(R"({"name":)", json_of_text(s.name), R"(,"kind":")",
                           kinds.at(static_cast<size_t>(s.what) % kinds.size()), "\"");
  if (!s.target.key.empty())
    absl::StrAppend(&text, s.what == journal_step::kind::task ? R"(,"task_id":)" : R"(,"to":)",
                    json_of_text(s.target.key));
  absl::StrAppend(&text, R"(,"is_open":)", s.ended == 0 && s.timed_out == 0 ? "true" : "false");
  if (!s.error.empty())
    absl::StrAppend(&text, R"(,"error":)", json_of_text(s.error));
  else if (s.ended != 0 && s.ended != s.timed_out && s.what != journal_step::kind::named_undo)
    absl::StrAppend(&text, R"(,"answer":)", json_of_value(j, s.value));
  return text + "}";
}

// Empty if the run goes on.
std::string why_stopped(const shard_draft& draft, const entity_id& run) {
  const auto entry = entry_of_timer(draft.program(), run, {workflow_timer::purpose::resume});
  const auto timer = draft.program().address(entry);
  const auto handled = timer ? run_handler(draft, draft, *timer) : std::nullopt;
  return handled && handled->error == raft_errc::precondition_failed
             ? compat::to_plain(handled->error).text
             : "";
}

}  // namespace

// The journal is the first field, and the others have the program's types.
absl::StatusOr<std::string> report_run(const shard_draft& shard, const entity_id& run) try {
  TROUPE_TRY_LET(const auto loaded, shard.load(run));
  if (!loaded) return "null";
  const std::string_view state = *loaded;
  journal j;
  static_cast<void>(codec::reader(state, codec::max_state_depth)(j));
  auto typed = shard.program().at(run.type).parsed.value();
  typed.types.front().parts.erase(typed.types.front().parts.begin());
  TROUPE_TRY_LET(const auto members, codec::to_json(typed, state.substr(codec::encode(j).size())));
  row_write rows(shard, run);
  journal_rows all(j, rows);
  for (size_t position = 0; position < j.steps.size(); ++position) all.answer_of(position);
  const auto add_step = [&](std::string* out, const auto& s) { *out += json_of_step(j, s); };
  const auto add_message = [&](std::string* out, const auto& m) {
    *out += json_of_value(j, m.value);
  };
  return absl::StrCat(
      R"({"phase":")", run_phase_names.at(static_cast<size_t>(j.phase) % run_phase_names.size()),
      R"(","error":)", j.error.empty() ? "null" : codec::json_of_text(j.error),
      R"(,"is_cancelled":)", j.cancelled != 0 ? "true" : "false", R"(,"version":)", j.version,
      R"(,"steps":[)", absl::StrJoin(j.steps, ",", add_step), R"(],"inbox":[)",
      absl::StrJoin(j.inbox, ",", add_message), "],", members.substr(1));
} catch (const row_write::refusal& e) {
  return absl::FailedPreconditionError(e.what());
}

// Steps may have a key in their names, so only the first findings are named.
command_format::release_review review_runs(const shard_store& store) {
  constexpr size_t max_findings = 3;
  const shard_draft draft(store, {});
  command_format::release_review found;
  for (const auto id : store.program().type_ids()) {
    const auto& type = store.program().at(id);
    if (!type.is_workflow || store.table_of(id) == nullptr) continue;
    store.table_of(id)->scan({}, [&](std::string_view stored_key, const auto& stored) {
      const auto phase = phase_in(stored.bytes);
      auto& findings = phase == run_phase::open ? found.refusals : found.warnings;
      if ((phase != run_phase::open && phase != run_phase::stopped) ||
          findings.size() == max_findings)
        return true;
      const std::string key(stored_key);
      if (const auto why = why_stopped(draft, {id, key}); !why.empty())
        findings.push_back(absl::StrCat("with this program, at ", type.name, " '",
                                        codec::printable_name(key), "' ", why));
      return true;
    });
  }
  return found;
}

}  // namespace troupe::entity_detail
