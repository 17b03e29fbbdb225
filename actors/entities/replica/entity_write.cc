#include "actors/entities/replica/entity_write.h"

#include <algorithm>
#include <new>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "actors/entities/replica/entity_metrics.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/programs/handler.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

using cause = handled_message::cause;

caf::error check_since_version(const shard_draft& shard, const addressed_message& m) {
  if (!m.entry.since) return {};
  const auto version = shard.store().version_of(m.to.type);
  return m.entry.since.value <= version ? caf::error() : too_early_error(m.entry.since, version);
}

// Whatever the handler has made of a failure of the disk or of its rows, that failure counts.
bool run_guarded(const shard_draft& shard, const effect_limits& limits, const addressed_message& m,
                 const entity_handler& handler, handled_message& h) {
  machine_activity::on_handler(m.entry.id);
  machine_activity::on_key(m.to.key);
  const auto& records = *shard.store().content().records;
  std::optional<std::string> state;
  entity_write w(shard, limits, m, state, h);
  try {
    auto loaded = w.is_for_earlier_entity()
                      ? std::optional(shard.program().at(m.to.type).new_state())
                      : shard.load(m.to);
    if (!loaded.ok()) {
      h.fail(cause::limit, make_error(raft_errc::invalid, std::string(loaded.status().message())));
      return true;
    }
    state = *std::move(loaded);
    if (!handler.run(m.entry.body, w)) return false;
  } catch (const std::bad_alloc&) {
    h.fail(cause::handler, error_of_exception());
    h.lacks_memory = true;
  } catch (...) {
    records.check();
    if (!w.rows().failure()) h.fail(cause::handler, error_of_exception());
  }
  records.check();
  h.fail(cause::limit, w.rows().failure());
  return true;
}

std::optional<entity_id> erased_receiver_of(const shard_draft& shard, const addressed_message& m) {
  if (!m.is(entity_message::kind::response) || !shard.is_earlier(m.to, m.id)) return std::nullopt;
  return entity_id{m.to.type, ""};
}

}  // namespace

handled_message without_effect(const addressed_message& m) {
  handled_message h{{m.to}};
  if (m.is_event()) h.outcome.event = {m.is(entity_message::kind::timer), m.id};
  return h;
}

handled_message unhandled(const addressed_message& m, cause by, caf::error why) {
  auto h = without_effect(m);
  h.fail(by, std::move(why));
  return h;
}

// No later handler could run on a state that cannot be loaded, not even to erase it.
caf::error check_state(const entity_type& type, std::string_view state) {
  if (!type.is_loadable(state))
    return make_error(raft_errc::invalid,
                      absl::StrCat(type.is_row() ? "the row" : "the state of the entity",
                                   " could not be loaded again"));
  if (state.size() <= type.limits.state_bytes) return {};
  const auto size = size_of_value(state, type.parsed);
  if (size <= type.limits.state_bytes) return {};
  return make_error(raft_errc::too_large,
                    absl::StrCat(type.is_row() ? "a row" : "the state of an entity",
                                 " has at most ", type.limits.state_bytes, " bytes, not ", size));
}

void handled_message::fail(cause by, caf::error why) {
  if (!why) return;
  outcome = {.entity = std::move(outcome.entity), .event = std::move(outcome.event)};
  cancelled_tasks.clear();
  rows = {};
  result = error_result(why);
  error = std::move(why);
  failed_by = by;
}

std::optional<handled_message> run_handler(const shard_draft& shard, const effect_limits& limits,
                                           const addressed_message& m) {
  if (m.is(entity_message::kind::task)) return std::nullopt;
  if (m.is(entity_message::kind::listing)) {
    const auto what = codec::decode_stored<list_entities>(m.entry.body);
    if (!what) return std::nullopt;
    auto h = without_effect(m);
    h.fail(cause::limit, check_listing(*what));
    if (!h.error) h.result = result_with(shard.store().list(m.to.type, *what));
    return h;
  }
  const auto handler = m.type->handlers.find(m.to.type);
  TROUPE_CHECK(handler != m.type->handlers.end(), "each request and timer has a handler");
  if (!m.is_event())
    if (auto why = check_own_key(m.to.key, shard.store().group(), shard.program().shard_count()))
      return unhandled(m, cause::limit, std::move(why));
  if (auto why = check_since_version(shard, m)) return unhandled(m, cause::rollout, std::move(why));
  return run_handler(shard, limits, m, handler->second);
}

std::optional<handled_message> run_handler(const shard_draft& shard, const effect_limits& limits,
                                           const addressed_message& m,
                                           const entity_handler& handler) {
  auto h = without_effect(m);
  const auto began = std::chrono::steady_clock::now();
  if (!run_guarded(shard, limits, m, handler, h)) return std::nullopt;
  // The read of a run answers with an error whenever it has no result, as while a caller waits.
  const bool is_handler_error =
      h.has_failed_by(cause::handler) &&
      !(m.is(entity_message::kind::read) && shard.program().at(m.to.type).is_workflow);
  shard.store().metrics().count_handler(m.entry.id, m.to.type,
                                        std::chrono::steady_clock::now() - began,
                                        is_handler_error || h.is_refused());
  return h;
}

bool run_read(const shard_store& store, log_time now, const message_entry& entry,
              std::string& result) {
  const auto m = store.program().address(entry);
  if (!m || (!m->is(entity_message::kind::read) && !m->is(entity_message::kind::listing)))
    return false;
  const shard_draft draft(store, {now});
  auto h = run_handler(draft, draft, *m);
  if (h) result = std::move(h->result);
  return h.has_value();
}

// A call that is shorter than `bytes_per_call` reaches no limit, so it is not decoded, and counts
// as 0.
size_t counted_size_of_call(const shard_program& program, std::string_view entry) {
  const auto call =
      entry.size() >= entity_write::bytes_per_call ? program.address(entry) : std::nullopt;
  return call ? size_of_value(call->entry.body, call->type->schema) : 0;
}

bool is_doubt(std::string_view error) { return error.ends_with(machine_activity::request::doubt); }

// Two kills may be chance, so such work gets another attempt. Two more in the same work are not.
next_attempt attempt_after(const handled_message& failed, std::string_view earlier_error,
                           log_time now) {
  next_attempt next{now.value + entity_write::retry_ms,
                    to_text(failed.error).substr(0, max_error_bytes)};
  if (failed.has_failed_by(cause::doubted) && !is_doubt(earlier_error))
    next.due = now.value + entity_write::retry_after_doubt_ms;
  else if (failed.is_suspect())
    next.due = entity_write::parked_due;
  return next;
}

void retry_later(const shard_draft& shard, const addressed_message& m, handled_message& h,
                 bool is_failure) {
  if (!h.outcome.event) return;
  auto& event = *h.outcome.event;
  auto& retry = event.retry.emplace();
  auto next = attempt_after(h, shard.store().error_of(m), shard.now());
  retry.due = next.due;
  const bool is_parked = next.due == entity_write::parked_due;
  if (event.fired == 0) {
    begin_entry(m.entry.id, m.entry.since, retry.entry);
    retry.entry += m.entry.body;
  }
  if (!is_failure) return;
  event.error = std::move(next.error);
  log_failure(m.to.key,
              absl::StrCat("has failed at a ", event.is_timer ? "timer" : "response", " of ",
                           shard.program().at(m.to.type).name,
                           is_parked ? ", which waits for `ctl retry-failures`"
                                     : ", which will be repeated"),
              event.error);
}

// -- entity_write ---------------------------------------------------------------------------------

entity_write::entity_write(const shard_draft& shard, const effect_limits& limits,
                           const addressed_message& m, const std::optional<std::string>& state,
                           handled_message& into)
    : shard_(shard),
      limits_(limits),
      message_(m),
      state_(state),
      made_(into),
      erased_(erased_receiver_of(shard, m)) {}

const shard_program& entity_write::program() const { return shard_.program(); }
log_time entity_write::now() const { return shard_.now(); }
std::chrono::milliseconds entity_write::calendar_time() const { return shard_.calendar_time(); }
uint64_t entity_write::version() const { return shard_.store().version_of(self().type); }
uint64_t entity_write::type_version() const { return shard_.store().own_version_of(self().type); }
uint64_t entity_write::next_id() const {
  return shard_.last_id() + made_.outcome.effects.size() + 1;
}

uint64_t entity_write::add_timer(timer_delay delay, std::string entry, bool is_readable) {
  return hold({timer_queue, std::move(entry), now().value + shard_.store().asked().ms_of(delay)},
              is_readable);
}

uint64_t entity_write::add_call(const entity_id& to, std::string entry, bool is_readable) {
  const auto queue = shard_.store().queue_to(to);
  const auto size = is_readable ? counted_size_of_call(shard_.program(), entry) : 0;
  // A large call counts as several, so that a bound on their number also bounds their memory.
  held_calls_ += 1 + size / bytes_per_call;
  refuse(check_callee(to));
  refuse(check_size_of_call(to, size, entry.size()));
  if (held_calls_ > max_waiting_calls)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a write makes at most ", max_waiting_calls, " calls")));
  // A client or a timer can try again later. An entity whose call we handle has acted on it
  // already, so refusing this write would lose what it sent.
  if (!refusal_ && !message_.is_from_entity() && !made_.is_accepted_work &&
      limits_.is_full(queue, self()))
    refuse(make_error(raft_errc::busy, "too many calls wait for " + target_of(queue)),
           shard_.has_stalled(queue) ? cause::stalled_queue : cause::full_queue);
  return hold({.queue = queue, .entry = std::move(entry)}, is_readable);
}

entity_id entity_write::notifier() {
  if (!shard_.store().has_notifications())
    refuse(rollout_error("notifications require cluster version 7"), cause::rollout);
  return as_notifier(self());
}

// A UUID of version 8. The founding id and the time keep a restored shard from using one again.
std::string entity_write::next_task_id() const {
  const auto unique =
      codec::encode(std::tuple(shard_.store().founding(), now().value, next_id(), self()));
  auto id = absl::StrFormat("%016x%016x", codec::hash_of(unique), codec::hash_of(unique + '+'));
  id[12] = id[16] = '8';
  for (const size_t at : {8, 13, 18, 23}) id.insert(at, "-");
  return id;
}

uint64_t entity_write::add_task(std::string entry, bool is_readable) {
  refuse(limits_.check_task());
  if (entry.size() > entity_limits::task_bytes)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a task has at most ", entity_limits::task_bytes, " bytes")));
  return hold({timer_queue, std::move(entry), job_table::stored_due}, is_readable);
}

caf::error entity_write::check_callee(const entity_id& to) const {
  if (auto why = check_key(to.key)) return why;
  if (shard_.program().find(to.type) != nullptr) return {};
  return make_error(raft_errc::invalid, "it calls a type that is none of the host's entities");
}

// A call has the greater limit of its two ends.
caf::error entity_write::check_size_of_call(const entity_id& to, size_t counted,
                                            size_t bytes) const {
  auto limit = program().at(self().type).limits.call_bytes;
  if (const auto* target = program().find(to.type))
    limit = std::max(limit, target->limits.call_bytes);
  if (counted <= limit && bytes <= call_table::max_entry_bytes) return {};
  return make_error(raft_errc::too_large, absl::StrCat("a call has at most ", limit, " bytes"));
}

uint64_t entity_write::hold(entity_effect effect, bool is_readable) {
  if (!is_readable)
    refuse(make_error(raft_errc::invalid, "a timer or call could not be decoded again"));
  const auto id = next_id();
  made_.outcome.effects.push_back(std::move(effect));
  return id;
}

// The first reason counts, since the later ones may only follow from it. No error is no reason.
void entity_write::refuse(caf::error why, cause by) {
  if (refusal_) return;
  refusal_ = std::move(why);
  refused_by_ = by;
}

// Only a timer of this entity can be cancelled: one that this write has set, or an earlier one.
bool entity_write::cancel_timer(uint64_t id) {
  const auto first_held = shard_.last_id() + 1;
  const bool is_held = id >= first_held && id < next_id();
  const bool is_own_timer = is_held ? made_.outcome.effects[id - first_held].is_timer()
                                    : !is_for_earlier_entity() && shard_.has_timer(self(), id);
  const bool is_firing = id == message_.id;
  return is_own_timer && !is_firing && cancelled_.insert(id).second;
}

bool entity_write::cancel(uint64_t id) {
  if (cancel_timer(id)) return true;
  const auto found = pending_tasks(id, id);
  return !found.empty() && made_.cancelled_tasks.insert(found.begin()->second).second;
}

size_t entity_write::cancel_tasks() {
  const auto before = made_.cancelled_tasks.size();
  for (const auto& [id, agenda_id] : pending_tasks(0, UINT64_MAX))
    made_.cancelled_tasks.insert(agenda_id);
  return made_.cancelled_tasks.size() - before;
}

// As task_draft::pending_of, with those of this write. It leaves out those of the key's other
// entities: an earlier one may have left a task on purpose, such as a refund.
std::map<uint64_t, uint64_t> entity_write::pending_tasks(uint64_t first, uint64_t last) const {
  auto found = shard_.tasks().pending_of(self(), first, last);
  std::erase_if(found, [this](const auto& task) {
    return shard_.is_earlier(self(), task.first) != is_for_earlier_entity();
  });
  const auto first_held = shard_.last_id() + 1;
  for (auto id = std::max(first, first_held); id <= last && id < next_id(); ++id)
    if (made_.outcome.effects[id - first_held].is_job()) found[id] = id;
  return found;
}

void entity_write::fail(const caf::error& why) {
  made_.fail(cause::handler, why ? why : make_error(raft_errc::invalid));
}

void entity_write::finish(std::string state) {
  if (refusal_) return made_.fail(refused_by_, refusal_);
  if (is_for_earlier_entity()) return finish_for_earlier_entity(state);
  auto& outcome = made_.outcome;
  if (erases_) {
    outcome.state = {state_change::kind::erased};
    return;
  }
  outcome.cancelled.assign(cancelled_.begin(), cancelled_.end());
  const auto& type = shard_.program().at(self().type);
  made_.rows = std::move(rows_.changes());
  const bool needs_no_storage = !state_ && state == type.new_state() &&
                                made_.rows.records.empty() &&
                                std::ranges::none_of(outcome.effects, &entity_effect::is_timer);
  if (needs_no_storage && !type.has_variable_initial_state) return;
  outcome.state = {state_change::kind::whole, std::move(state)};
  if (type.limits.checks_written_states)
    made_.fail(cause::limit, check_state(type, outcome.state.bytes));
}

// Only the calls and tasks remain. The timers have taken ids, so they are added and cancelled.
void entity_write::finish_for_earlier_entity(const std::string& state) {
  auto& outcome = made_.outcome;
  for (auto id = shard_.last_id(); const auto& effect : outcome.effects)
    if (++id; effect.is_timer()) outcome.cancelled.push_back(id);
  made_.has_discarded_changes = !erases_ && (state != state_ || !rows_.changes().records.empty() ||
                                             outcome.cancelled.size() > cancelled_.size());
}

}  // namespace troupe::entity_detail
