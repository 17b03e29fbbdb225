#include "actors/entities/outside/shard_queries.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/entities/outside/entity_import.h"
#include "actors/entities/outside/entity_report.h"
#include "actors/entities/outside/shard_feed.h"
#include "actors/entities/outside/shard_tasks.h"
#include "actors/entities/workflows/journal_report.h"
#include "actors/programs/effects/held_page.h"
#include "actors/protocol/recorder/key_text.h"

namespace troupe::entity_detail {
namespace {

template <class T>
std::string result_or_error(const absl::StatusOr<T>& made) {
  if (made.ok()) return result_with(*made);
  return error_result(
      make_error(absl::IsUnavailable(made.status()) ? raft_errc::not_ready : raft_errc::invalid,
                 std::string(made.status().message())));
}

entity_failures list_failures(const shard_store& store) {
  const auto& c = store.content();
  entity_failures found{c.index.failing.size()};
  for (const auto& [id, entity] : c.index.failing) {
    if (found.oldest.size() == entity_failures::max_listed) break;
    const auto& [type, key] = entity;
    found.oldest.push_back({id, type, key, c.errors.contains(id) ? c.errors.at(id) : "",
                            c.index.is_failing_timer({id_of_name(type), key}, id)});
  }
  return found;
}

// The payload is the name of a type and a `Query`.
template <class Query>
std::string answer_listing(const shard_store& store, const own_entry& query) {
  const auto [name, what] = payload_of<std::pair<std::string, Query>>(query);
  const auto type = store.program().type_named(name);
  if (!type.ok()) return result_or_error(type);
  if (const auto why = check_listing(what)) return error_result(why);
  if constexpr (std::same_as<Query, list_runs>) {
    if (!store.program().is_workflow(*type))
      return error_result(make_error(raft_errc::invalid, name + " is no workflow"));
    const auto* table = store.table_of(*type);
    return result_with(table != nullptr ? table->list(what) : run_page());
  } else {
    return result_with(store.list(*type, what));
  }
}

}  // namespace

std::string answer_query(const shard_store& store, const own_entry& query) {
  if (query.is<own_request::failures>()) return result_with(list_failures(store));
  if (const auto* held = query.as<own_request::held_work>()) {
    const auto is_task = [&](uint64_t job) { return store.content().tasks.all().contains(job); };
    return result_with(held_timers_and_tasks(store.asked(), held->after_id, is_task));
  }
  const auto what = shard_request_in(query);
  if (!what) return "";
  switch (*what) {
    case shard_request::entity: {
      const auto [type, key] = payload_of<std::pair<std::string, std::string>>(query);
      return result_or_error(report_entity(store, type, key));
    }
    case shard_request::runs:
      return answer_listing<list_runs>(store, query);
    case shard_request::keys:
      return answer_listing<list_entities>(store, query);
    case shard_request::tasks:
      return list_tasks(store);
    case shard_request::changes:
      return result_or_error(changes_after(store, payload_of<change_query>(query)));
    case shard_request::summary:
      return result_with(summarize(store));
    case shard_request::export_page:
      return result_or_error(export_entities(store, payload_of<export_query>(query)));
    case shard_request::check_import:
      return result_with(check_import(store, payload_of<std::vector<std::string>>(query)));
    case shard_request::set_aside_calls:
      return result_with(list_set_aside(store));
    case shard_request::changed_topics:
      static_assert(shard_request::changed_topics == shard_request{changed_topics_query});
      return result_with(
          store.recent_changes().changed_after(log_index(query.as<own_request::other>()->field)));
    case shard_request::review_runs: {
      const auto [refusals, warnings] = review_runs(store);
      return result_with(std::tie(refusals, warnings));
    }
    default:
      return "";
  }
}

std::string problem_of(const shard_store& store) {
  if (store.content().is_frozen) return "the entities are frozen until `ctl entities thaw`";
  for (const auto& [id, table] : store.content().tables)
    if (const auto* type = store.program().find(id);
        type != nullptr && !table.migrates_from() &&
        table.oldest_stored_version() < table.version())
      return absl::StrCat(type->is_row() ? "a row of " : "an entity of ", type->name,
                          " cannot be migrated; the leader's log has its key");
  if (const auto& calls = store.content().set_aside; !calls.failing().empty()) {
    const auto& to = calls.all().at(*calls.failing().begin()).between.first;
    return absl::StrCat("a call to ", store.program().at(to.type).name, " with the ",
                        key_text(to.key), " is set aside; see `ctl failures`");
  }
  if (store.content().tasks.parked() != 0)
    return "a task keeps crashing its host, and waits for an operator; see `ctl tasks`";
  const auto tasks = store.content().tasks.failing();
  if (auto of_events = store.content().index.problem(); tasks == 0 || !of_events.empty())
    return of_events;
  return absl::StrCat(tasks, tasks == 1 ? " task keeps" : " tasks keep",
                      " failing; see `ctl tasks`");
}

}  // namespace troupe::entity_detail
