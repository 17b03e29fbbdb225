#include "actors/entities/outside/entity_report.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/entities/outside/row_report.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/entities/workflows/journal_report.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "actors/types/json/json.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

using codec::json_of_text;

std::string due_member(uint64_t due) {
  return absl::StrCat(R"("due_ms":)",
                      due >= entity_write::parked_due ? "null" : std::to_string(due));
}

// Its fields have no names in the log.
absl::StatusOr<std::string> json_of_response(const addressed_message& m) {
  auto named = m.type->schema.value();
  for (auto field = named.types.front().parts.begin();
       const auto* name : {"id", "request", "result", "error", "is_result_lost"})
    field++->name = name;
  return codec::to_json(named, m.entry.body);
}

// One key may have millions of effects, so only the first ones get their JSON.
class effect_list {
 public:
  effect_list(const shard_store& store, size_t max_listed, size_t max_bytes)
      : store_(store), max_listed_(max_listed), max_bytes_(max_bytes) {}

  effect_list timers_of(const entity_id& owner) const {
    auto list = *this;
    const auto& c = store_.content();
    for (auto t = c.index.pending.lower_bound({owner, 0});
         t != c.index.pending.end() && t->first.first == owner; ++t) {
      if (!list.count_one()) continue;
      const auto id = t->first.second, due = store_.asked().timers().all().at(t->second).first;
      const auto m = store_.pending(t->second);
      list.add(id, due_member(due), m, store_.error_of(m));
    }
    return list;
  }

  effect_list tasks_of(const entity_id& owner) const {
    auto list = *this;
    const auto& tasks = store_.content().tasks;
    for (auto t = tasks.by_owner().lower_bound({owner, 0});
         t != tasks.by_owner().end() && t->first.first == owner; ++t) {
      if (!list.count_one()) continue;
      const auto& task = tasks.all().at(t->second);
      const auto m = store_.pending(t->second);
      const bool is_earlier = store_.content().erasures.is_earlier(owner, task.id);
      list.add(task.id,
               absl::StrCat(R"("task_id":)", json_of_text(m.from.key), R"(,"failed_attempts":)",
                            task.progress.failed_attempts, ",", due_member(task.progress.due),
                            is_earlier ? R"(,"is_of_earlier_entity":true)" : ""),
               m, task.progress.error);
    }
    return list;
  }

  effect_list calls_of(const entity_id& owner) const {
    auto list = *this;
    for (const auto& [target, waiting] : store_.asked().calls().all())
      for (const auto& [id, entry] : waiting)
        if (const auto m = store_.program().address(entry);
            m && m->is_request() && m->from == owner && list.count_one())
          list.add(id, R"("to":)" + json_of_text(m->to.key), *m, "");
    return list;
  }

  // The agenda has no index of responses, so this passes over all timers.
  effect_list failed_responses_of(const entity_id& owner) const {
    auto list = *this;
    if (store_.content().index.failing.empty()) return list;
    for (const auto& [agenda_id, timer] : store_.asked().timers().all())
      if (const auto m = store_.pending(agenda_id);
          m.is(entity_message::kind::response) && m.to == owner && list.count_one())
        list.add(m.id, due_member(timer.first), m, store_.error_of(m));
    return list;
  }

  effect_list set_aside_for(const entity_id& owner) const {
    auto list = *this;
    const auto& calls = store_.content().set_aside;
    for (auto queue = calls.queues().lower_bound({owner, {}});
         queue != calls.queues().end() && queue->first.first == owner; ++queue) {
      for (const auto agenda_id : queue->second) {
        if (!list.count_one()) continue;
        const auto& next = calls.all().at(agenda_id).next;
        list.add(agenda_id,
                 absl::StrCat(R"("from":)", json_of_text(queue->first.second.key), ",",
                              due_member(next.due)),
                 store_.pending(agenda_id), next.error);
      }
    }
    return list;
  }

  std::string with_count() const {
    return absl::StrCat(R"({"count":)", count_, R"(,"first":[)", text_, "]}");
  }
  // A further member of an object; nothing for an empty list.
  absl::StatusOr<std::string> as_member(const char* name) const {
    TROUPE_TRY(status_);
    return text_.empty() ? "" : absl::StrCat(",\"", name, "\":[", text_, "]");
  }

 private:
  bool count_one() { return ++count_ <= max_listed_ && text_.size() < max_bytes_; }
  void add(uint64_t id, const std::string& members, const addressed_message& m,
           const std::string& error) {
    const auto value = m.is(entity_message::kind::response)
                           ? json_of_response(m)
                           : codec::to_json(m.type->wrapped, m.wrapped());
    status_.Update(value.status());
    absl::StrAppend(&text_, text_.empty() ? "" : ",", R"({"id":)", id, ",", members, R"(,"name":)",
                    json_of_text(store_.program().name_of(m.entry.id)), R"(,"message":)",
                    value.value_or("null"),
                    error.empty() ? "" : R"(,"error":)" + json_of_text(error), "}");
  }

  const shard_store& store_;
  size_t max_listed_, max_bytes_, count_ = 0;
  std::string text_;
  absl::Status status_;
};

std::string begin_object(const shard_store& store, const entity_id& entity) {
  return absl::StrCat(R"({"type":)", json_of_text(store.program().at(entity.type).name),
                      R"(,"key":)", json_of_text(entity.key));
}

// The state is as the next handler would get it, so it is migrated.
absl::StatusOr<std::string> report_state(const shard_store& store, const entity_id& entity) {
  TROUPE_TRY_LET(const auto state, shard_draft(store, {}).load(entity));
  return state ? codec::to_json(*store.program().at(entity.type).parsed, *state) : "null";
}

absl::StatusOr<std::string> readable_state(const shard_store& store, const entity_id& entity) {
  const auto& type = store.program().at(entity.type);
  if (!type.is_workflow) return report_state(store, entity);
  return report_run(shard_draft(store, {}), entity);
}

// A workflow shows its rows as its steps.
absl::StatusOr<std::string> member_for_rows(const shard_store& store, const entity_id& entity) {
  const auto& type = store.program().at(entity.type);
  if (type.rows.empty() || type.is_workflow) return "";
  TROUPE_TRY_LET(const auto rows, report_rows(store, entity));
  return R"(,"rows":)" + rows;
}

// A list that is cut short makes the line too long.
absl::StatusOr<std::string> exported_line(const shard_store& store, const entity_id& entity) {
  const effect_list all(store, SIZE_MAX, max_entity_line_bytes);
  TROUPE_TRY_LET(const auto state, report_state(store, entity));
  TROUPE_TRY_LET(const auto timers, all.timers_of(entity).as_member("timers"));
  TROUPE_TRY_LET(const auto tasks, all.tasks_of(entity).as_member("tasks"));
  const auto version = store.own_version_of(entity.type);
  auto line =
      absl::StrCat(begin_object(store, entity), R"(,"state":)", state, timers, tasks,
                   R"(,"version":)", version, R"(,"last_id":)", store.asked().last_id(), "}");
  if (line.size() <= max_entity_line_bytes) return line;
  return absl::ResourceExhaustedError("with its timers and tasks it has more than 16 MiB");
}

// Adds the entity's line, unless `rows_left` says that an earlier page has it, and then rows.
absl::Status export_entity(const shard_store& store, const entity_id& entity,
                           std::optional<row_position>& rows_left, std::string& lines) {
  if (!rows_left) {
    TROUPE_TRY_LET(const auto line, exported_line(store, entity));
    absl::StrAppend(&lines, line, "\n");
  }
  TROUPE_TRY_LET(auto left, export_rows(store, entity, rows_left.value_or(row_position()), lines));
  rows_left = std::move(left);
  return absl::OkStatus();
}

// Where a page ends. Between entities its text is the key, as in all releases. Within the rows of
// one, a padding makes it longer than any key.
struct export_position {
  static constexpr size_t padding = entity_limits::key_bytes;

  static export_position of(const std::string& last_key) {
    if (last_key.size() <= padding) return {last_key};
    return codec::decode<export_position>(last_key.substr(padding)).value_or(export_position());
  }
  std::string as_last_key() const {
    return rows_left ? std::string(padding, '\0') + codec::encode(*this) : key;
  }

  std::string key;
  std::optional<row_position> rows_left = {};
  friend auto inspect(auto& f, export_position& p) { return f(p.key, p.rows_left); }
};

// Empty at the end. A key that is not stored may still have tasks.
std::string next_key(const shard_store& store, const entity_id& after, bool with_tasks) {
  const auto stored = store.list(after.type, {.after = after.key, .limit = 1}).keys;
  const auto& owners = store.content().tasks.by_owner();
  const auto task = with_tasks ? owners.upper_bound({after, UINT64_MAX}) : owners.end();
  if (task == owners.end() || task->first.first.type != after.type)
    return stored.empty() ? "" : stored[0];
  const auto& of_task = task->first.first.key;
  return stored.empty() ? of_task : std::min(stored[0], of_task);
}

}  // namespace

absl::StatusOr<std::string> report_entity(const shard_store& store, const std::string& type,
                                          const std::string& key) {
  TROUPE_TRY_LET(const auto id, store.program().type_named(type));
  const entity_id entity{id, key};
  TROUPE_TRY_LET(const auto state, readable_state(store, entity));
  TROUPE_TRY_LET(const auto rows, member_for_rows(store, entity));
  const effect_list first(store, 100, 1 << 20);
  return absl::StrCat(
      begin_object(store, entity), R"(,"shard":)", json_of_text(store.group()), R"(,"state":)",
      state, rows, R"(,"timers":)", first.timers_of(entity).with_count(), R"(,"calls":)",
      first.calls_of(entity).with_count(), R"(,"tasks":)", first.tasks_of(entity).with_count(),
      R"(,"responses":)", first.failed_responses_of(entity).with_count(), R"(,"set_aside":)",
      first.set_aside_for(entity).with_count(), "}");
}

// Rows follow the line of their entity. So an export that runs beside writes has no row without
// its entity, which an import would refuse.
absl::StatusOr<exported_page> export_entities(const shard_store& store, const export_query& query) {
  exported_page page;
  // ctl asks for each type that the summary counts.
  if (store.is_table_of_rows(id_of_name(query.type))) return page;
  TROUPE_TRY_LET(const auto type, store.program().type_named(query.type));
  auto at = export_position::of(query.after);
  for (machine_activity::time_slice slice;
       page.lines.empty() || (page.lines.size() < full_export_page && !slice.is_over());) {
    if (!at.rows_left) at.key = next_key(store, {type, at.key}, !query.has_only_keys);
    if (at.key.empty()) break;
    const entity_id entity{type, at.key};
    if (query.has_only_keys)
      absl::StrAppend(&page.lines, begin_object(store, entity), "}\n");
    else if (const auto added = export_entity(store, entity, at.rows_left, page.lines); !added.ok())
      return absl::FailedPreconditionError(
          absl::StrCat(query.type, " ", at.key, ": ", added.message()));
    page.last_key = at.as_last_key();
  }
  return page;
}

entity_failures list_set_aside(const shard_store& store) {
  const auto& calls = store.content().set_aside;
  entity_failures found{calls.failing().size()};
  for (const auto agenda_id : calls.failing()) {
    if (found.oldest.size() == entity_failures::max_listed) break;
    const auto& [between, id, next] = calls.all().at(agenda_id);
    const auto& [to, from] = between;
    const auto behind = calls.queues().at(between).size() - 1;
    found.oldest.push_back(
        {agenda_id, store.program().at(to.type).name, to.key,
         absl::StrCat(next.error, " (", store.program().name_of(store.pending(agenda_id).entry.id),
                      ", sent by ", from.key,
                      behind > 0 ? absl::StrCat("; ", behind, " more wait behind it") : "", ")")});
  }
  return found;
}

shard_summary summarize(const shard_store& store) {
  const auto& c = store.content();
  shard_summary made{.changes = store.asked().last_id(),
                     .calls = c.set_aside.all().size(),
                     .responses = store.asked().timers().all().size() - c.index.pending.size() +
                                  c.tasks.cancelled(),
                     .is_frozen = c.is_frozen};
  for (const auto& [target, waiting] : store.asked().calls().all()) made.calls += waiting.size();
  for (const auto id : store.program().type_ids()) {
    const auto* table = store.table_of(id);
    made.counts[store.program().at(id).name] = table != nullptr ? table->size() : 0;
    if (table != nullptr) made.changes += table->changes().last();
  }
  for (const auto& [rows, owner] : store.row_owners()) {
    const auto count = store.table_of(rows)->size();
    if (const auto* type = store.program().find(rows); type != nullptr && count != 0)
      made.counts[type->name] = count;
    made.changes += store.table_of(table_of_sets(rows))->changes().last();
  }
  return made;
}

}  // namespace troupe::entity_detail
