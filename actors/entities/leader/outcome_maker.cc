#include "actors/entities/leader/outcome_maker.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/entities/leader/response_rules.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/entities/replica/state_patch.h"
#include "actors/programs/handler.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// About how many bytes the outcome takes in the log.
size_t size_of_outcome(const entity_outcome& o) {
  constexpr size_t of_numbers = 16;
  size_t size = of_numbers + o.entity.key.size() + o.state.bytes.size() +
                o.cancelled.size() * sizeof(uint64_t);
  for (const auto& effect : o.effects)
    size += of_numbers + effect.entry.size() + effect.schema.size();
  if (o.event && o.event->retry) size += o.event->retry->entry.size() + o.event->error.size();
  return size;
}

size_t logged_size_of(const entity_id& record, const std::optional<std::string>& value) {
  constexpr size_t of_numbers = 16;
  return of_numbers + record.key.size() + (value ? value->size() : 0);
}

size_t size_of_rows(const row_changes& rows) {
  size_t size = 0;
  for (const auto& [record, value] : rows.records) size += logged_size_of(record, value);
  return size;
}

int64_t growth_of_calls(const entity_outcome& o) {
  int64_t growth = 0;
  for (const auto& effect : o.effects)
    if (effect.is_call() && !o.erases()) growth += queue_usage::size_in(effect.queue, effect.entry);
  return growth;
}

// A patch is possible only against bytes that all replicas have.
std::optional<state_change> patch_against(const std::optional<entity_table::stored>& before,
                                          const state_change& whole) {
  if (!before || before->layout == entity_table::computed_layout) return std::nullopt;
  return make_patch(before->bytes, whole.bytes);
}

std::string key_of_owner(const shard_program& program, const entity_id& entity_or_row) {
  const auto& [type, key] = entity_or_row;
  return program.at(type).is_row() ? row_address(key).owner : key;
}

// What the suspect_table knows the work by; empty if that is its message.
// - A response is known by its id, since the next attempt of a task may have another result.
// - So is a call, since equal calls are different work.
// - The attempt after a doubt is new work, since the earlier kills may be reported again.
std::string identity_of(const addressed_message& m, const outcome_maker::attempt& a) {
  std::string identity;
  if (m.is(entity_message::kind::response))
    identity = codec::encode(std::tie(m.id, m.to));
  else if (a.call_id != 0)
    identity = codec::encode(std::tie(a.call_id, m.from, m.to));
  if (!is_doubt(a.earlier_error)) return identity;
  return (identity.empty() ? std::string(m.entry.body) : identity) + "again";
}

handled_message run_unless_suspect(const shard_draft& shard, const addressed_message& m,
                                   const outcome_maker::attempt& a) {
  using why = handled_message::cause;
  const auto identity = identity_of(m, a);
  const machine_activity::request running(identity.empty() ? m.entry.body : identity, m.entry.id);
  // A call that cannot be set aside keeps coming, and would harm a node whenever its report
  // expires.
  if (a.call_id != 0) running.prolong_refusal();
  if (running.must_wait())
    return unhandled(m, why::elsewhere,
                     make_error(raft_errc::busy, "an earlier leader still handles it"));
  if (running.is_refused())
    return unhandled(m, running.is_doubted() ? why::doubted : why::harmful,
                     make_error(raft_errc::invalid, running.refusal()));
  for (const auto type : {m.entry.id, m.type->twin})
    if (auto hold = machine_activity::hold_back(type); !hold.empty())
      return unhandled(m, why::held, make_error(raft_errc::busy, std::move(hold)));
  auto ran =
      m.is(entity_message::kind::response) ? run_response(shard, m) : run_handler(shard, shard, m);
  if (ran) return *std::move(ran);
  return unhandled(m, why::limit, make_error(raft_errc::invalid, "the message cannot be decoded"));
}

}  // namespace

handled_message outcome_maker::run(const addressed_message& m, const attempt& a) {
  auto h = run_unless_suspect(draft_, m, a);
  has_refused_ |= h.is_suspect();
  if (h.error || !m.is_request()) return h;
  if (const auto fit = check_result(m, h.result); !fit.ok())
    h.fail(handled_message::cause::rollout, rollout_error(std::string(fit.message())));
  return h;
}

// The sender may be no member, as at a host without a replica of this shard.
absl::Status outcome_maker::check_result(const addressed_message& request,
                                         std::string_view result) const {
  TROUPE_TRY(encoder_.check_result(request, result));
  if (to_sender_ == nullptr || to_sender_->keeps(request.entry.id)) return absl::OkStatus();
  const auto read = to_sender_->convert_result(request.entry.id, result).status();
  return read.ok()
             ? read
             : absl::UnavailableError(absl::StrCat("the sender cannot read ", read.message()));
}

// The memory limit spares responses, since their senders have acted on the calls already.
handled_message outcome_maker::run_and_admit(const addressed_message& m, uint64_t fired) {
  auto h = run(m, {.earlier_error = fired != 0 ? draft_.store().error_of(m) : ""});
  if (h.outcome.event) h.outcome.event->fired = fired;
  if (!h.error) admit(h, m.is_from_entity());
  if (!h.error && h.notice) add_retry(m, unhandled(m, handled_message::cause::handler, h.notice));
  return h;
}

// A result that makes its entity too large would do so at each retry. So the entity learns
// only that its call or task was handled.
handled_message outcome_maker::handle(const addressed_message& m, uint64_t fired) {
  auto h = run_and_admit(m, fired);
  const bool is_too_large =
      h.has_failed_by(handled_message::cause::limit) && h.error == raft_errc::too_large;
  if (!is_too_large || !m.is(entity_message::kind::response) ||
      !m.type->end_in(m.entry.body).has_result)
    return h;
  const auto& program = draft_.program();
  const auto entry = program.description().lose_result.at(m.entry.id)(m.entry.body).value_or("");
  const auto lost = program.address(entry);
  if (!lost) return h;
  auto without_result = run_and_admit(*lost, fired);
  if (without_result.error) return h;
  log_failure(m.to.key, "gets a response without its result", to_text(h.error));
  return without_result;
}

caf::error outcome_maker::respond(const addressed_message& m) {
  auto h = handle(m);
  return !h.error || add_retry(m, h) ? caf::error() : h.error;
}

void outcome_maker::admit(handled_message& h, bool ignores_memory) {
  using why = handled_message::cause;
  if (const auto encoded = encode(h); !encoded.ok())
    h.fail(why::rollout, rollout_error(std::string(encoded.message())));
  if (size_of_outcome(h.outcome) + size_of_rows(h.rows) + h.result.size() > max_outcome_bytes)
    h.fail(
        why::limit,
        make_error(raft_errc::too_large,
                   absl::StrCat("a write makes at most ", max_outcome_bytes, " bytes of result, ",
                                h.rows.records.empty() ? "" : "rows, ", "timers and calls")));
  const auto of_timers = growth_of_timers(h.outcome);
  h.fail(why::limit, check_queues(h, of_timers > 0));
  if (h.error) return;
  h.fail(why::limit,
         take_space(growth_of_state(h.outcome) + h.rows.growth,
                    of_timers + growth_of_calls(h.outcome), ignores_memory || h.is_accepted_work));
  if (h.error) return;
  // Before version 7, another leader would take a stopping task for an ordinary one.
  const bool awaits_attempts = !h.cancelled_tasks.empty() && draft_.store().has_large_runs() &&
                               draft_.program().at(h.outcome.entity.type).is_workflow;
  add_outcome(std::exchange(h.outcome, {}));
  add_rows(std::move(h.rows));
  open_window(h.window_ms);
  for (const auto agenda_id : h.cancelled_tasks) {
    if (awaits_attempts && draft_.tasks().record_of(agenda_id).is_open())
      stop_task(agenda_id);
    else
      cancel_task(agenda_id);
  }
}

absl::Status outcome_maker::encode(handled_message& h) {
  TROUPE_TRY(encoder_.encode(h.outcome));
  for (auto& [record, value] : h.rows.records)
    if (value && draft_.program().find(record.type) != nullptr)
      TROUPE_TRY(encoder_.encode_row(record.type, *value));
  return absl::OkStatus();
}

// A run gets the response only after the attempt, which could otherwise act after its undo step.
void outcome_maker::stop_task(uint64_t agenda_id) {
  auto progress = *draft_.tasks().progress_of(agenda_id);
  if (std::exchange(progress.error, task_progress::stopping) != task_progress::stopping)
    add_task_step({agenda_id, std::move(progress)});
}

void outcome_maker::cancel_task(uint64_t agenda_id) {
  const auto* progress = draft_.tasks().progress_of(agenda_id);
  TROUPE_CHECK(progress != nullptr, "a handler cancels only a task that is pending");
  add_task_step({agenda_id, task_progress{progress->failed_attempts, task_progress::cancelled}});
}

caf::error outcome_maker::check_memory() const {
  if (free_.memory > 0) return {};
  return make_error(raft_errc::read_only, "the entities have reached entity-memory");
}

void outcome_maker::add_task_step(task_step step) {
  constexpr size_t of_numbers = 16;
  entry_bytes_ += of_numbers + (step.next ? step.next->error.size() : 0);
  draft_.tasks().apply(step);
  add_step(std::move(step));
}

void outcome_maker::add_attempt_step(attempt_step step) {
  entry_bytes_ += sizeof step;
  draft_.tasks().apply(step);
  add_step(step);
}

void outcome_maker::add_set_aside_step(set_aside_step step) {
  constexpr size_t of_numbers = 16;
  entry_bytes_ += of_numbers + (step.next ? step.next->error.size() : 0);
  add_step(std::move(step));
}

void outcome_maker::open_window(uint64_t ms) {
  if (ms != 0 && draft_.store().clock().has_begun()) add_step(window_step{ms});
}

void outcome_maker::skip_ids(uint64_t up_to) {
  if (up_to > draft_.last_id()) add_step(skipped_ids{up_to});
  draft_.skip_ids(up_to);
}

bool outcome_maker::add_retry(const addressed_message& m, handled_message failed) {
  if (has_decided()) return false;
  retry_later(draft_, m, failed, !failed.waits_for_members());
  if (!encoder_.encode(failed.outcome).ok()) return false;
  add_outcome(std::move(failed.outcome));
  return true;
}

bool outcome_maker::migrate(const entity_id& entity) {
  const auto made = add_migrated(entity);
  if (absl::IsUnavailable(made)) return false;
  if (!made.ok() && !has_decided())
    log_failure(key_of_owner(draft_.program(), entity),
                draft_.program().at(entity.type).is_row() ? "has a row that cannot be migrated"
                                                          : "cannot be migrated",
                std::string(made.message()));
  return true;
}

absl::Status outcome_maker::add_migrated(const entity_id& entity) {
  const machine_activity::request running(entity.key, entity.type);
  has_refused_ |= running.is_refused();
  if (running.is_refused()) return absl::AbortedError(running.refusal());
  if (running.must_wait() || !machine_activity::hold_back(entity.type).empty())
    return absl::UnavailableError("");
  machine_activity::on_handler(entity.type);
  machine_activity::on_key(key_of_owner(draft_.program(), entity));
  TROUPE_TRY_LET(auto state, draft_.load(entity));
  entity_outcome o{entity, {state_change::kind::whole, std::move(state).value_or("")}};
  if (!draft_.program().at(entity.type).is_loadable(o.state.bytes))
    return absl::InvalidArgumentError("its state could not be loaded again");
  if (o.state.bytes.size() > max_outcome_bytes)
    return absl::InvalidArgumentError("its state is too large");
  if (draft_.program().at(entity.type).is_row()) {
    TROUPE_TRY(encoder_.encode_row(entity.type, o.state.bytes));
    add_record(entity, std::move(o.state.bytes));
  } else {
    TROUPE_TRY(encoder_.encode(o));
    add_outcome(std::move(o));
  }
  return absl::OkStatus();
}

void outcome_maker::add_outcome(entity_outcome&& o) {
  TROUPE_CHECK(o.state.how <= state_change::kind::whole, "the draft gets whole states");
  if (o.erases()) {
    for (const auto& [rows, owner] : draft_.store().row_owners())
      if (owner == o.entity.type) clear_rows(rows, o.entity);
    if (const auto* type = draft_.program().find(o.entity.type))
      open_window(type->feed_retention_ms);
  }
  const bool is_whole = o.state.how == state_change::kind::whole;
  auto patch = is_whole ? patch_against(draft_.find(o.entity), o.state) : std::nullopt;
  draft_.add(o);
  for (auto id = draft_.last_id() - o.effects.size(); const auto& effect : o.effects)
    if (++id; effect.is_job() && !effect.imported_id)
      new_tasks_.push_back({id, type_of_entry(effect.entry)});
  entry_bytes_ += size_of_outcome(o);
  if (patch) o.state = *std::move(patch);
  add_step(std::move(o));
}

// A patch of a small row would save less than the look at the old one costs.
void outcome_maker::add_record(entity_id record, std::optional<std::string> value) {
  constexpr size_t min_patched = 256;
  entry_bytes_ += logged_size_of(record, value);
  row_step step{std::move(record), {state_change::kind::erased}};
  if (value) step.state = {state_change::kind::whole, *std::move(value)};
  const bool is_large = step.state.bytes.size() >= min_patched;
  auto patch = is_large ? patch_against(draft_.find_record(step.record), step.state) : std::nullopt;
  draft_.add(step);
  if (patch) step.state = *std::move(patch);
  add_step(std::move(step));
}

// Without a table, which comes with the type's first row, there is nothing to erase.
void outcome_maker::add_rows(row_changes&& rows) {
  while (!rows.records.empty()) {
    auto change = rows.records.extract(rows.records.begin());
    if (draft_.store().table_of(change.key().type) != nullptr)
      add_record(std::move(change.key()), std::move(change.mapped()));
  }
}

void outcome_maker::clear_rows(type_hash type, const entity_id& owner) {
  row_write rows(draft_, owner);
  rows.clear(type);
  add_rows(std::move(rows.changes()));
}

std::string_view outcome_maker::finish_entry(std::string result) {
  entry_.number = ++last_number_;
  entry_.result = std::move(result);
  command_ = head_;
  codec::append(command_, entry_);
  entry_.steps.clear();
  entry_.key.reset();
  entry_.begins_evaluation = false;
  entry_bytes_ = 0;
  has_refused_ = false;
  return command_;
}

// -- bounds ---------------------------------------------------------------------------------------
//
// A bound refuses only a write that adds to it. So an entity can always be erased, and can always
// cancel a timer or replace it by one of the same size.

int64_t outcome_maker::growth_of_timers(const entity_outcome& o) const {
  const auto& timers = draft_.store().asked().timers().all();
  const auto& pending = draft_.store().content().index.pending;
  const auto size_of = [&](uint64_t agenda_id) {
    return queue_usage::size_in(timer_queue, timers.at(agenda_id).second);
  };
  int64_t growth = o.event && o.event->fired != 0 ? -size_of(o.event->fired) : 0;
  for (const auto id : o.cancelled)
    if (const auto found = pending.find({o.entity, id}); found != pending.end())
      growth -= size_of(found->second);
  for (const auto& effect : o.effects)
    if (effect.is_job() || (effect.is_timer() && !o.erases()))
      growth += queue_usage::size_in(timer_queue, effect.entry);
  return growth;
}

int64_t outcome_maker::growth_of_state(const entity_outcome& o) const {
  if (o.state.how != state_change::kind::whole) return 0;
  const auto before = draft_.find(o.entity);
  return std::ssize(o.state.bytes) +
         (before ? -std::ssize(before->bytes)
                 : std::ssize(o.entity.key) + int64_t{entity_table::overhead});
}

caf::error outcome_maker::take_space(int64_t of_records, int64_t of_effects, bool ignores_limits) {
  const auto in_memory = of_effects + (free_.disk ? 0 : of_records);
  if (in_memory > 0 && !ignores_limits)
    if (auto why = check_memory()) return why;
  if (free_.disk && *free_.disk <= 0 && of_records > 0 && !ignores_limits)
    return make_error(raft_errc::read_only, "the disk of the entities is nearly full");
  free_.memory -= in_memory;
  if (free_.disk) *free_.disk -= of_records;
  return {};
}

// Clients and timers are postponed long before these bounds on calls are reached. The bounds stop
// calls between entities that multiply for ever. Such a call fails, since waiting would block the
// calls behind it. Accepted work has twice the room, so that new work cannot keep it from its end.
caf::error outcome_maker::check_queues(const handled_message& h, bool adds_timers) const {
  const auto& o = h.outcome;
  const size_t room = h.is_accepted_work ? 2 : 1;
  for (const auto& effect : o.effects) {
    if (!effect.is_call() && !adds_timers) continue;
    const auto* what = effect.is_call() ? "waiting calls" : effect.is_job() ? "tasks" : "timers";
    if (draft_.usage().of(effect.queue, o.entity) >= max_key_bytes)
      return make_error(raft_errc::busy, absl::StrCat("the entity has too many ", what));
    if (effect.is_call() ? draft_.call_bytes() >= room * max_call_bytes
                         : draft_.timer_bytes() >= room * agenda::max_timer_bytes)
      return make_error(raft_errc::busy, absl::StrCat("the shard has too many ", what));
  }
  return {};
}

}  // namespace troupe::entity_detail
