#include "actors/entities/replica/shard_store.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/command_format.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/entities/replica/state_patch.h"
#include "proto/check.h"

namespace troupe::entity_detail {

// In release 0.5.0 a handler could also wait for a version that only another type declares. So a
// type that has reached its newest version sees the machine version, which is never lower.
uint64_t shard_store::version_of(type_hash type) const {
  const auto* table = table_of(type);
  const bool is_behind = table != nullptr && table->has_agreed_layout() &&
                         table->version() < program_.at(type).versions.newest.value;
  return is_behind ? table->version() : context_.version.value;
}

uint64_t shard_store::own_version_of(type_hash type) const {
  return std::min(version_of(type), program_.at(type).versions.newest.value);
}

const entity_table* shard_store::table_of(type_hash type) const {
  const auto found = content_.tables.find(type);
  return found != content_.tables.end() ? &found->second : nullptr;
}

uint64_t shard_store::entity_count() const {
  uint64_t count = 0;
  for (const auto type : program_.type_ids())
    if (const auto* table = table_of(type)) count += table->size();
  return count;
}

entity_keys shard_store::list(type_hash type, const list_entities& what) const {
  entity_keys page;
  if (table_of(type) == nullptr) return page;
  const auto add = [&](std::string_view key, const entity_table::stored& /*state*/) {
    if (!key.starts_with(what.prefix)) return false;
    page.has_more = page.keys.size() == what.limit;
    if (!page.has_more) page.keys.emplace_back(key);
    return !page.has_more;
  };
  table_of(type)->scan({std::max(what.prefix, what.after + '\0')}, add);
  return page;
}

queue_id shard_store::queue_to(const entity_id& callee) const {
  return static_cast<queue_id>(shard_of(callee.key, program_.shard_count()) + 1);
}

addressed_message shard_store::pending(uint64_t agenda_id) const {
  const auto& jobs = asked().jobs().all();
  const auto job = jobs.find(agenda_id);
  auto m = program_.address(job != jobs.end() ? job->second
                                              : asked().timers().all().at(agenda_id).second);
  TROUPE_CHECK(m, "the agenda has only messages that this program can address");
  return *std::move(m);
}

std::string shard_store::error_of(const addressed_message& event) const {
  const auto found = content_.errors.find(content_.index.failure_id(event.to, event.id));
  return found != content_.errors.end() ? found->second : "";
}

size_t shard_store::record_bytes() const {
  size_t sum = 0;
  for (const auto& [type, table] : content_.tables) sum += table.bytes();
  return sum;
}

size_t shard_store::other_bytes() const {
  // Beyond what the agenda counts: its order by time, agenda_index and queue_usage.
  constexpr size_t timer_overhead = 256;
  const auto& timers = asked().timers();
  const auto& jobs = asked().jobs();
  size_t sum = timers.bytes() + jobs.bytes() + asked().calls().bytes() +
               (timers.all().size() + jobs.all().size()) * timer_overhead;
  for (const auto& [type, table] : content_.tables) sum += table.changes().erased_bytes();
  return sum + content_.tasks.bytes() + content_.set_aside.bytes() + content_.erasures.bytes();
}

std::optional<log_time> shard_store::last_progress(queue_id calls) const {
  const auto found = progress_.find(calls);
  return found != progress_.end() ? std::optional(found->second) : std::nullopt;
}

void shard_store::follow(const agreed_types& agreed) {
  for (const auto& [name, version] : agreed.keyed_versions) {
    content_.table_for(id_of_name(name), "")
        .agree(schema_of_entity(agreed.types.state, name), version);
    follow_rows(agreed, name, version);
  }
  for (auto& [id, table] : content_.tables) {
    const auto* type = program_.find(id);
    if (type == nullptr) continue;
    table.begin_indexes(*type);
    table.set_retired(agreed.retired.contains(type->retired_listing));
  }
  cluster_ = agreed.cluster;
  from_agreed_ = {all_types_of(agreed.types, translator::part::message),
                  program_.description().types};
}

// Rows have the version of their owner. Of all the types of a shard only theirs have no handler.
void shard_store::follow_rows(const agreed_types& agreed, const std::string& owner,
                              uint64_t version) {
  const auto prefix = owner + row_infix;
  for (const auto& [id, type] : agreed.types.messages) {
    if (!type.name.starts_with(prefix) || !type.result.empty()) continue;
    content_.table_for(id, "").agree(type.schema, version);
    for (const auto table : {table_of_sets(id), table_of_erased_sets()})
      content_.table_for(table, "").agree("", 0);
    content_.tables.at(table_of_sets(id)).set_retired(false);
    row_owners_[id] = id_of_name(owner);
  }
  for (const auto& [id, name] : agreed.retired) {
    if (!name.starts_with(prefix) || !content_.tables.contains(table_of_sets(id))) continue;
    // A leader that was rolled back still uses the rows. Those of a retired type of entity go only
    // with their owners, whose erasure a rollback may end.
    const auto& own = program_.description().types;
    const bool is_unused = own.find(id) == nullptr || own.retired.contains(id);
    content_.tables.at(table_of_sets(id))
        .set_retired(is_unused && program_.at(id_of_name(owner)).retired_listing == 0);
    row_owners_[id] = id_of_name(owner);
  }
}

void shard_store::begin_migrations() {
  for (auto& [type, table] : content_.tables) table.begin_migration();
}

void shard_store::derive_from_content() {
  cluster_ = cluster_version::none;
  usage_ = queue_usage(static_cast<int64_t>(entity_write::max_waiting_calls *
                                            entity_write::bytes_per_call / program_.shard_count()));
  progress_.clear();
  row_owners_.clear();
  recent_changes_.reset(context_.at);
  const auto count_waiting = [this](const std::string& entry) {
    if (const auto m = program_.address(entry))
      usage_.add(timer_queue, m->to, queue_usage::size_in(timer_queue, entry));
  };
  for (const auto& [id, timer] : asked().timers().all()) count_waiting(timer.second);
  for (const auto& [id, entry] : asked().jobs().all()) count_waiting(entry);
  for (const auto& [target, calls] : asked().calls().all())
    for (const auto& [id, entry] : calls) count_call(entry, 1);
}

// -- an entity ------------------------------------------------------------------------------------

// The agenda numbers effects in the order in which they are added, and the handler has got those
// ids already. So a timer that the same write has cancelled is added too, and then removed.
void shard_store::apply(entity_outcome&& o) {
  const bool follows_up =
      o.handles_response() && content_.erasures.is_earlier(o.entity, o.event->id);
  if (o.handles_response()) content_.erasures.on_response(o.entity, o.event->id);
  if (o.event) end_event(o.entity, *std::move(o.event));
  change_state(o.entity, o.state);
  for (auto& effect : o.effects) {
    if (follows_up && !effect.is_timer())
      content_.erasures.add_follow_up(o.entity, asked().last_id() + 1);
    add_effect(o.entity, std::move(effect));
  }
  for (const auto id : o.cancelled) cancel_timer(o.entity, id);
  if (o.erases()) cancel_all_timers(o.entity);
  if (o.erases() && logs_attempts()) content_.erasures.add(o.entity, asked().last_id());
  review_erasure(o.entity);
}

// The queue of timers also has the tasks, and the responses that wait for a retry.
bool shard_store::may_get_response(const entity_id& key) const {
  for (queue_id queue = timer_queue; queue <= program_.shard_count(); ++queue)
    if (usage_.of(queue, key) != 0) return true;
  return content_.erasures.awaits_late_response(key);
}

// Call it when something of this key has left a queue.
void shard_store::review_erasure(const entity_id& key) {
  if (content_.erasures.has(key) && !may_get_response(key)) content_.erasures.forget(key);
}

void shard_store::change_state(const entity_id& entity, const state_change& change) {
  if (change.how == state_change::kind::none) return;
  const auto& type = program_.at(entity.type);
  auto& table = content_.table_for(entity.type, type.schema);
  const auto runs_before = table.runs();
  change_record(table, entity.key, change);
  // The result of a run changes only with its phase.
  if (!type.is_workflow || type.reports_progress || table.runs() != runs_before)
    recent_changes_.add(context_.at, topic_of_key(entity.key));
  if (table.changes().has_begun()) recent_changes_.add(context_.at, entity.type);
}

void shard_store::change_record(entity_table& table, const std::string& key,
                                const state_change& change) {
  using kind = state_change::kind;
  if (change.how == kind::erased) return table.erase(key, clock_.now());
  if (change.how == kind::whole) return table.put(key, change.bytes);
  const auto before = table.find(key);
  const auto after = before ? apply_patch(before->bytes, change) : std::nullopt;
  if (!after) throw std::runtime_error("an outcome does not fit the state of its entity");
  table.put(key, *after);
}

// A timer that is repeated is entered in `pending` again, so that it can still be cancelled. A
// response is not, so that erasing the entity does not drop it: it may bring a refund.
void shard_store::end_event(const entity_id& entity, event_end event) {
  auto& index = content_.index;
  auto fired = take_timer(entity, event.fired);
  TROUPE_CHECK(fired.empty() == (event.fired == 0), "a timer fires once");
  if (event.is_timer) index.pending.erase({entity, event.id});
  if (!event.retry) return forget_failure(entity, event.id);
  const auto again = add_timer(entity, event.retry->due,
                               event.fired != 0 ? std::move(fired) : in_own_types(*event.retry));
  if (event.is_timer) index.pending[{entity, event.id}] = again;
  if (event.error.empty()) return;
  const auto id = index.failure_id(entity, event.id);
  index.failing[id] = {program_.at(entity.type).name, entity.key};
  content_.errors[id] = std::move(event.error);
}

std::string shard_store::in_own_types(entity_effect& effect) const {
  if (effect.schema.empty() && from_agreed_.keeps_all()) return std::move(effect.entry);
  const auto from_retired = [&] {
    return translator(codec::encode(used_types{{type_of_entry(effect.entry), {effect.schema}}}),
                      program_.description().types);
  };
  auto own = effect.schema.empty() ? from_agreed_.convert_entry(effect.entry)
                                   : from_retired().convert_entry(effect.entry);
  if (own.ok() && program_.address(*own)) return *std::move(own);
  throw unfit_program(absl::StrCat("this program cannot read a timer or call in the log: ",
                                   own.ok() ? "it lacks its type" : own.status().message()));
}

void shard_store::add_effect(const entity_id& owner, entity_effect effect) {
  auto entry = in_own_types(effect);
  if (effect.is_call()) {
    count_call(entry, 1);
    asked_.add_call(target_of(effect.queue), std::move(entry));
  } else if (effect.is_job()) {
    add_job(owner, std::move(entry), effect.imported_id);
  } else {
    const auto agenda_id = add_timer(owner, effect.due, std::move(entry));
    content_.index.pending[{owner, effect.imported_id.value_or(agenda_id)}] = agenda_id;
  }
}

// -- timers and jobs ------------------------------------------------------------------------------

uint64_t shard_store::add_timer(const entity_id& owner, uint64_t due, std::string entry) {
  usage_.add(timer_queue, owner, queue_usage::size_in(timer_queue, entry));
  return asked_.add_timer(log_time(due), std::move(entry));
}

// Returns its entry, or nothing if there is no such timer.
std::string shard_store::take_timer(const entity_id& owner, uint64_t agenda_id) {
  auto entry = asked_.take_timer(agenda_id);
  if (entry) usage_.add(timer_queue, owner, -queue_usage::size_in(timer_queue, *entry));
  return std::move(entry).value_or("");
}

// Its message tells a call that is set aside from a task.
void shard_store::add_job(const entity_id& owner, std::string entry,
                          std::optional<uint64_t> imported_id) {
  usage_.add(timer_queue, owner, queue_usage::size_in(timer_queue, entry));
  const auto agenda_id = asked_.add_job(std::move(entry));
  const auto id = imported_id.value_or(agenda_id), now = asked().now().value;
  const auto m = pending(agenda_id);
  if (m.is_request()) return content_.set_aside.add(agenda_id, {{owner, m.from}, id, {now}});
  content_.tasks.add(agenda_id, {owner, id, m.entry.id, {.due = now}});
  if (logs_attempts()) content_.attempts.on_new_task(agenda_id);
}

void shard_store::end_job(const entity_id& owner, uint64_t agenda_id) {
  usage_.add(timer_queue, owner, -queue_usage::size_in(timer_queue, asked_.take_job(agenda_id)));
  review_erasure(owner);
}

void shard_store::cancel_timer(const entity_id& owner, uint64_t id) {
  auto& pending = content_.index.pending;
  TROUPE_CHECK(pending.contains({owner, id}), "the leader cancels only a timer that is pending");
  take_timer(owner, std::as_const(pending).at({owner, id}));
  pending.erase({owner, id});
  forget_failure(owner, id);
}

// A timer that outlived its entity would create it again.
void shard_store::cancel_all_timers(const entity_id& owner) {
  const auto& pending = content_.index.pending;
  for (;;) {
    const auto first = pending.lower_bound({owner, 0});
    if (first == pending.end() || first->first.first != owner) return;
    cancel_timer(owner, first->first.second);
  }
}

void shard_store::forget_failure(const entity_id& owner, uint64_t id) {
  id = content_.index.failure_id(owner, id);
  content_.index.failing.erase(id);
  content_.errors.erase(id);
}

// -- the other steps ------------------------------------------------------------------------------

// Updates usage_ and progress_, before the call is added (sign 1) or removed (-1).
void shard_store::count_call(const std::string& entry, int sign) {
  const auto call = program_.address(entry);
  if (!call) return;
  const auto queue = queue_to(call->to);
  usage_.add(queue, call->from, sign * queue_usage::size_in(queue, entry));
  if (sign < 0) review_erasure(call->from);
  if (sign > 0)
    progress_.try_emplace(queue, asked().now());  // only the first waiting call starts the clock
  else if (asked().calls().count(target_of(queue)) > 1)
    progress_[queue] = asked().now();
  else
    progress_.erase(queue);
}

void shard_store::apply(const handled_calls& calls) {
  const translator to_own(calls.result_types, program_.description().types,
                          translator::part::result);
  auto& callers = asked_.callers();
  callers.begin_admitted_batch(calls.caller, calls.oldest, asked().now().value);
  for (const auto& [id, type, result] : calls.results) {
    auto own = to_own.convert_result(type, result);
    callers.keep_result(calls.caller, id, type,
                        own.ok() ? *std::move(own) : caller_table::lost_value());
  }
}

void shard_store::apply(const finished_calls& calls) {
  auto& table = asked_.calls();
  TROUPE_CHECK(calls.up_to <= asked().last_id(), "only a call that was made has a response");
  while (table.count(calls.target) != 0) {
    const auto& [id, entry] = *table.all().at(calls.target).begin();
    if (id > calls.up_to) break;
    count_call(entry, -1);
    table.finish(calls.target, id);
  }
  if (calls.are_abandoned) table.note_abandoned(calls.target, calls.up_to);
}

void shard_store::apply(task_step&& step) {
  auto task = content_.tasks.take(step.agenda_id);
  if (step.next) {
    task.progress = *std::move(step.next);
    content_.tasks.add(step.agenda_id, std::move(task));
  } else {
    content_.attempts.set(step.agenda_id, {});
    end_job(task.owner, step.agenda_id);
  }
}

void shard_store::apply(const attempt_step& step) {
  TROUPE_CHECK(content_.tasks.all().contains(step.agenda_id), "only a pending task has attempts");
  content_.attempts.set(step.agenda_id, step.record);
}

void shard_store::apply(const late_response_step& step) {
  content_.erasures.toggle_late_response(step.caller, step.id);
  review_erasure(step.caller);
}

void shard_store::apply(set_aside_step&& step) {
  auto call = content_.set_aside.take(step.agenda_id);
  if (step.next) {
    call.next = *std::move(step.next);
    content_.set_aside.add(step.agenda_id, std::move(call));
  } else {
    end_job(call.between.first, step.agenda_id);
  }
}

// Whether a replica has a table must not depend on its program, so the first record makes that one.
void shard_store::apply(const row_step& step) {
  if (step.record.type == table_of_ages()) content_.table_for(table_of_ages(), "").agree("", 0);
  change_record(content_.tables.at(step.record.type), step.record.key, step.state);
}

void shard_store::apply(const purge_step& step) {
  content_.tables.at(step.type).erase_range({step.from, step.before});
}

void shard_store::apply(const migration_step& step) {
  content_.tables.at(step.type).continue_migration(step.next_key);
}

}  // namespace troupe::entity_detail
