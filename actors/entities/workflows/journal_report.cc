#include "actors/entities/workflows/journal_report.h"

#include <array>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/entities/workflows/run_entries.h"
#include "actors/entities/workflows/run_inbox.h"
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

std::string json_of_step(const run_store& run, size_t position) {
  using codec::json_of_text;
  static constexpr std::array kinds{"call",  "task",  "sleep",   "receive",
                                    "start", "value", "on_undo", "limit"};
  const auto& s = run.steps()[position];
  auto text = absl::StrCat(R"({"name":)", json_of_text(s.name), R"(,"kind":")",
                           kinds.at(static_cast<size_t>(s.what) % kinds.size()), "\"");
  if (!s.target.key.empty())
    absl::StrAppend(&text, s.what == journal_step::kind::task ? R"(,"task_id":)" : R"(,"to":)",
                    json_of_text(s.target.key));
  const bool is_open = run.head().is_under_way() && s.ended == 0 && s.timed_out == 0;
  absl::StrAppend(&text, R"(,"is_open":)", is_open ? "true" : "false");
  if (s.http_status != 0) absl::StrAppend(&text, R"(,"http_status":)", s.http_status);
  if (s.is_detached) text += R"(,"is_detached":true)";
  if (s.failed_attempts != 0) absl::StrAppend(&text, R"(,"failed_attempts":)", s.failed_attempts);
  if (!s.error.empty())
    absl::StrAppend(&text, R"(,"error":)", json_of_text(s.error));
  else if (s.ended != 0 && s.ended != s.timed_out && s.what != journal_step::kind::named_undo)
    absl::StrAppend(&text, R"(,"answer":)", json_of_value(run.head(), run.answer_of(position)));
  return text + "}";
}

// The steps of a long run would not fit into an answer, so it shows the last ones that do.
std::string members_for_steps(const run_store& run) {
  constexpr size_t max_bytes = 16 << 20;
  std::vector<std::string> shown;
  size_t left = run.steps().size();
  for (size_t bytes = 0; left > 0 && bytes < max_bytes;)
    bytes += shown.emplace_back(json_of_step(run, --left)).size();
  return absl::StrCat(left != 0 ? absl::StrCat(R"(,"earlier_steps":)", left) : "", R"(,"steps":[)",
                      absl::StrJoin(shown.rbegin(), shown.rend(), ","), "]");
}

// The journal is the first field of the state, and each other one is an optional.
absl::StatusOr<std::string> members_for_values(const run_store& run, const codec::schema& state) {
  std::string text;
  for (size_t field = 1; field < state.root().parts.size(); ++field) {
    const auto& part = state.root().parts[field];
    const auto type = state.of_type(state.types[part.type].parts.back().type);
    TROUPE_TRY_LET(const auto bytes,
                   run.get(static_cast<journal_item::kind>(field - 1), type.bytes()));
    TROUPE_TRY_LET(const auto json, bytes ? codec::to_json(type, *bytes) : std::string("null"));
    absl::StrAppend(&text, ",\"", part.name, "\":", json);
  }
  return text;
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

absl::StatusOr<std::string> report_run(const shard_draft& shard, const entity_id& run) try {
  constexpr size_t max_message_rows = 8;
  TROUPE_TRY_LET(const auto state, shard.load(run));
  if (!state) return "null";
  const auto& type = shard.program().at(run.type);
  row_write rows(shard, run);
  run_store store(type, *state);
  store.attach(shard, rows);
  store.load_steps();
  const auto& j = store.head();
  TROUPE_TRY_LET(const auto values, members_for_values(store, type.parsed.value()));
  const auto add_message = [&](std::string* out, const auto& m) {
    *out += json_of_value(j, m.value);
  };
  return absl::StrCat(
      R"({"phase":")", run_phase_names.at(static_cast<size_t>(j.phase) % run_phase_names.size()),
      R"(","error":)", j.error.empty() ? "null" : codec::json_of_text(j.error),
      R"(,"is_cancelled":)", j.cancelled != 0 ? "true" : "false", R"(,"version":)", j.version,
      members_for_steps(store), R"(,"inbox":[)",
      absl::StrJoin(run_inbox(store).first_of_all(max_message_rows), ",", add_message), "]", values,
      j.progress ? R"(,"progress":)" + json_of_value(j, *j.progress) : "", "}");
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
