// Commands for entities and their tasks, which find the shards themselves.
#include <algorithm>
#include <numeric>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/operations/status/json_text.h"
#include "actors/runtime/compat/errors.h"
#include "tools/ctl/entities/bulk_commands.h"
#include "tools/ctl/entities/entity_files.h"

namespace troupe::tools {
namespace {

action at_shards(shard_action run) {
  return [run = std::move(run)](session& s) -> command_result {
    TROUPE_TRY_LET(auto shards, shard_set::of(s));
    auto end = run(shards, s.chosen);
    if (!absl::IsDeadlineExceeded(end.status())) return end;
    return say(unknown, absl::StrCat(end.status().message(), "; repeat the command"));
  };
}

template <auto run>
absl::StatusOr<action> just_at_shards(words /*args*/) {
  return at_shards(run);
}

command_result show_entity(const std::string& type, const std::string& key, shard_set& shards,
                           const choices& chosen) {
  TROUPE_TRY_LET(
      const auto text,
      shards.ask<std::string>(shards.shard_of(key),
                              {entity_detail::for_shard(entity_detail::shard_request::entity),
                               codec::encode(std::pair(type, key))}));
  if (!nlohmann::json::accept(text))
    return say(refused, "the shard has answered with no valid JSON");
  return print_result(chosen, (chosen.json ? text : indented_json(text)) + "\n");
}

template <auto run>
absl::StatusOr<action> parse_type_and_key(words args) {
  if (const auto why = entity_detail::check_key(args[1]))
    return absl::InvalidArgumentError(compat::to_plain(why).text);
  return at_shards(std::bind_front(run, args[0], args[1]));
}

command_result abandon_run(const std::string& type, const std::string& key, shard_set& shards,
                           const choices& chosen) {
  TROUPE_TRY(
      shards
          .ask<uint64_t>(shards.shard_of(key),
                         {entity_detail::for_shard(entity_detail::shard_request::abandon_run),
                          codec::encode(std::pair(type, key))})
          .status());
  return print_result(chosen, {{"abandoned", 1}},
                      "the run is abandoned, and undoes nothing more\n");
}

absl::StatusOr<action> parse_runs(words args) {
  TROUPE_TRY_LET(auto list, parse_run_listing(args));
  return at_shards(std::move(list));
}

using bulk_action = entity_detail::bulk_change::action;

template <bulk_action what>
absl::StatusOr<action> parse_change_of_runs(words args) {
  TROUPE_TRY_LET(auto change, parse_run_change(what, args));
  return at_shards(std::move(change));
}

command_result count_entities(shard_set& shards, const choices& chosen) {
  TROUPE_TRY_LET(const auto all, shards.summaries());
  std::map<std::string, uint64_t> counts;
  for (const auto& summary : all)
    for (const auto& [type, count] : summary.counts) counts[type] += count;
  const auto frozen = std::ranges::count_if(all, &entity_detail::shard_summary::is_frozen);
  std::string text =
      frozen == 0 ? "" : absl::StrCat(frozen, " of ", all.size(), " shards are frozen\n");
  for (const auto& [type, count] : counts)
    absl::StrAppend(&text, for_terminal(type), ": ", count, "\n");
  return print_result(chosen,
                      {{"types", counts}, {"shards", all.size()}, {"frozen_shards", frozen}}, text);
}

// One look could miss a call that moves from shard to shard, so two must find the same.
command_result freeze_entities(shard_set& shards, const choices& chosen) {
  TROUPE_TRY(shards.set_frozen(true));
  std::string before;
  const auto look = [&]() -> absl::StatusOr<bool> {
    TROUPE_TRY_LET(const auto all, shards.summaries());
    const bool is_same = std::exchange(before, codec::encode(all)) == codec::encode(all);
    return is_same && std::ranges::all_of(all, [](const auto& s) { return s.calls == 0; });
  };
  const auto is_final = [](const absl::StatusOr<bool>& seen) { return seen.value_or(true); };
  TROUPE_TRY_LET(const bool is_quiet, ask_until(shards.first_session(), look, is_final));
  if (is_quiet) return print_result(chosen, {{"frozen", true}}, "frozen until `entities thaw`\n");
  return say(degraded,
             "the entities are frozen, but calls are still under way; see `calls` and `failures`");
}

command_result thaw_entities(shard_set& shards, const choices& chosen) {
  TROUPE_TRY(shards.set_frozen(false));
  return print_result(chosen, {{"frozen", false}}, "the entities take writes\n");
}

absl::StatusOr<action> parse_entities(words args) {
  if (args.empty()) return at_shards(count_entities);
  const auto is = [&](const char* verb, size_t count) {
    return args[0] == verb && args.size() == count;
  };
  if (is("list", 1) || is("list", 2))
    return at_shards(std::bind_front(list_entity_keys, args.size() == 2 ? args[1] : ""));
  if (is("export", 2)) return at_shards(std::bind_front(export_entities, args[1]));
  if (is("import", 2) && args[1] == "-")
    return absl::InvalidArgumentError("the file is read twice, so it cannot be stdin");
  if (is("import", 2)) return at_shards(std::bind_front(import_entities, args[1]));
  if (is("erase", 3)) return at_shards(std::bind_front(erase_entities, args[1], args[2]));
  if (is("freeze", 1)) return at_shards(freeze_entities);
  if (is("thaw", 1)) return at_shards(thaw_entities);
  return absl::InvalidArgumentError(
      "use: entities [list [TYPE] | export FILE | import FILE | erase TYPE PREFIX | freeze | "
      "thaw]");
}

// -- tasks ----------------------------------------------------------------------------------------

exit_code note_left_out(const shard_set& shards, size_t answered, const absl::Status& first_error) {
  if (first_error.ok()) return done;
  return say(degraded, absl::StrCat(shards.size() - answered, " of ", shards.size(),
                                    " shards are left out: ", first_error.message()));
}

command_result list_tasks(shard_set& shards, const choices& chosen) {
  const auto [all, error] = shards.ask_all<entity_detail::task_list>(
      {entity_detail::for_shard(entity_detail::shard_request::tasks)});
  auto listed = nlohmann::json::array();
  uint64_t count = 0;
  std::string text;
  for (const auto& of_shard : all) {
    count += of_shard.count;
    for (const auto& t : of_shard.oldest) {
      listed.push_back({{"id", t.id},
                        {"name", t.name},
                        {"key", t.key},
                        {"failed_attempts", t.failed_attempts},
                        {"error", t.error}});
      absl::StrAppend(&text, for_terminal(t.id), " ", for_terminal(t.name), " '",
                      absl::CHexEscape(t.key), "'");
      if (t.failed_attempts != 0)
        absl::StrAppend(&text, ": attempt ", t.failed_attempts,
                        " has failed: ", for_terminal(t.error));
      else if (!t.error.empty())
        absl::StrAppend(&text, ": ", for_terminal(t.error));
      text += '\n';
    }
  }
  if (count > listed.size()) absl::StrAppend(&text, "and ", count - listed.size(), " more\n");
  if (all.empty()) TROUPE_TRY(error);
  if (count == 0 && error.ok()) text = "no task is pending\n";
  print_result(chosen, {{"count", count}, {"tasks", listed}}, text);
  return note_left_out(shards, all.size(), error);
}

command_result retry_tasks(shard_set& shards, const choices& chosen) {
  const auto [all, error] = shards.ask_all<uint64_t>(
      {entity_detail::for_shard(entity_detail::shard_request::retry_tasks)});
  const auto count = std::reduce(all.begin(), all.end());
  if (all.empty()) TROUPE_TRY(error);
  print_result(chosen, {{"retried", count}},
               absl::StrCat(count, " due again; `tasks` shows those that still fail\n"));
  return note_left_out(shards, all.size(), error);
}

command_result fail_task(const std::string& id, shard_set& shards, const choices& chosen) {
  absl::Status unasked;
  for (size_t shard = 0; shard < shards.size(); ++shard) {
    const auto found = shards.ask<uint64_t>(
        shard, {entity_detail::for_shard(entity_detail::shard_request::fail_task), id});
    if (found.value_or(0) != 0)
      return print_result(chosen, {{"failed", 1}}, "the task has got an error as its response\n");
    if (found.ok()) discount_last_step();
    unasked.Update(found.status());
  }
  TROUPE_TRY(unasked);
  return say(refused, "no pending task has the id " + for_terminal(id));
}

absl::StatusOr<action> parse_fail_task(words args) {
  return at_shards(std::bind_front(fail_task, args[0]));
}

}  // namespace

std::span<const command> entity_commands() {
  static constexpr command all[] = {
      {"entity TYPE KEY", parse_type_and_key<show_entity>,
       "prints an entity's state, timers, calls and tasks as JSON"},
      {"entities [WORD]...", parse_entities,
       "counts them; or list [TYPE], export FILE, import FILE, erase TYPE PREFIX, freeze, thaw"},
      {"tasks", just_at_shards<list_tasks>, "lists the entities' pending tasks"},
      {"retry-tasks", just_at_shards<retry_tasks>, "ends their backoffs"},
      {"fail-task TASK", parse_fail_task, "answers the task with that id with an error"},
      {"runs TYPE [FILTER]...", parse_runs,
       "lists a workflow's newest runs, by phase=, prefix=, from=, before= and limit="},
      {"cancel-runs TYPE [FILTER]...", parse_change_of_runs<bulk_action::cancel>,
       "cancels the open runs that match, or the one with key="},
      {"retry-runs TYPE [FILTER]...", parse_change_of_runs<bulk_action::retry>,
       "retries the failed ones"},
      {"erase-runs TYPE [FILTER]...", parse_change_of_runs<bulk_action::erase>,
       "erases those that have ended"},
      {"abandon TYPE KEY", parse_type_and_key<abandon_run>,
       "ends that run of a workflow, and undoes nothing"},
  };
  return all;
}

}  // namespace troupe::tools
