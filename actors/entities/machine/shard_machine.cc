#include "actors/entities/machine/shard_machine.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/entities/machine/batch_prefetch.h"
#include "actors/entities/machine/shard_format.h"
#include "actors/entities/outside/shard_queries.h"
#include "actors/entities/replica/shard_snapshot.h"
#include "actors/replicated/actor_snapshot.h"
#include "actors/replicated/snapshot_layout.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// Whether the step leaves a timer or call of a retired type.
bool has_retired_effect(const outcome_entry::step& step) {
  const auto* o = std::get_if<entity_outcome>(&step);
  const auto is_retired = [](const entity_effect& e) { return !e.schema.empty(); };
  return o != nullptr && (std::ranges::any_of(o->effects, is_retired) ||
                          (o->event && o->event->retry && is_retired(*o->event->retry)));
}

}  // namespace

// -- commands -------------------------------------------------------------------------------------

void shard_machine::apply(log_index first, frames_view commands, frames& results) {
  prefetch_for_outcomes(store_, commands);
  library_machine::apply(first, commands, results);
}

// A frozen shard serves no write, so its clock stands still and needs no batches.
void shard_machine::set_time(log_time now) {
  if (store_.content().is_frozen) library_.clock.note_outage();
  library_machine::set_time(now);
  for (auto& [type, table] : store_.content().tables) table.changes().expire(library_.clock.now());
}

log_time shard_machine::due() const {
  const auto work = earlier_of(evaluator_.due(), library_.keys.due());
  return store_.content().is_frozen ? work : earlier_of(work, library_.clock.due());
}

void shard_machine::apply_request(const message_entry& /*entry*/) {
  throw std::runtime_error("a log of outcomes has a request");
}

void shard_machine::apply_own(const own_entry& entry) {
  if (shard_request_in(entry) == shard_request::outcomes) {
    if (has_outcomes_of_leader(entry)) apply_outcomes(entry.payload);
  } else if (entry.has_envelope()) {
    if (apply_envelope(entry)) throw std::runtime_error("a log of outcomes has a call or response");
  } else {
    library_machine::apply_own(entry);
    if (entry.is<own_request::decision>()) follow_agreed_types();
  }
}

void shard_machine::apply_outcomes(std::string_view payload) {
  auto& entry = applied_entry_;
  if (auto whole = std::tie(entry); !codec::reader(payload).get_all(whole))
    throw std::runtime_error("an outcome in the log cannot be read");
  auto& content = store_.content();
  // An outcome builds on the earlier ones of its evaluation, so after a gap it is evaluated again.
  if (!entry.begins_evaluation && entry.number != content.last_number + 1) {
    result_ = postponed_result();
    return;
  }
  content.last_number = entry.number;
  if (std::ranges::any_of(entry.steps, has_retired_effect)) library_.retired_at = 0;
  for (auto& step : entry.steps) std::visit([this](auto& s) { store_.apply(std::move(s)); }, step);
  TROUPE_CHECK(
      agenda_.jobs().all().size() == content.tasks.all().size() + content.set_aside.all().size(),
      "each job is a task, or a call that is set aside");
  TROUPE_CHECK(content.index.pending.size() <= agenda_.timers().all().size(),
               "each timer of an entity is in the agenda");
  if (entry.key) keep_key(*entry.key, entry.result);
  result_ = std::move(entry.result);
}

void shard_machine::follow_agreed_types() {
  evaluator_.on_decision();
  if (const auto& agreed = library_.agreed; agreed && agreed->cluster >= cluster_version::outcomes)
    store_.follow(*agreed);
}

// -- queries --------------------------------------------------------------------------------------

void shard_machine::set_clock(log_time now) {
  library_machine::set_clock(now);
  clock_ = now;
}

std::string shard_machine::problem() const { return problem_of(store_); }

std::string shard_machine::answer_own(const own_entry& entry) {
  if (entry.is<own_request::other, own_request::failures, own_request::held_work>())
    return answer_query(store_, entry);
  if (!entry.is<own_request::requirements>()) return library_machine::answer_own(entry);
  auto needs = requirements();
  if (library_.agreed)
    for (const auto& [name, version] : library_.agreed->entity_versions)
      needs.entities[name] = {store_.table_of(id_of_name(name))->oldest_stored_version(), version};
  for (const auto& [rows, owner] : store_.row_owners()) {
    auto& oldest = needs.entities[store_.program().at(owner).name].first;
    if (const auto& table = *store_.table_of(rows); table.size() != 0)
      oldest = std::min(oldest, table.oldest_stored_version());
  }
  return result_with(needs);
}

// -- the whole state ------------------------------------------------------------------------------

void shard_machine::set_state(library_state library, shard_content content, log_index last) {
  adopt(std::move(library), last);
  store_.load(std::move(content));
  evaluator_.start_over();
  follow_agreed_types();
}

// The old cluster may have begun any task after its backup.
void shard_machine::begin_new_cluster(log_index last) {
  library_machine::begin_new_cluster(last);
  store_.content().attempts = {};
}

std::unique_ptr<snapshot_source> shard_machine::begin_snapshot() {
  note_snapshot();
  return snapshot_layout::with_own_stream(library_, program_.types, save_content(store_.content()));
}

absl::Status shard_machine::load(snapshot_parts snapshot) {
  TROUPE_TRY_LET(auto content, load_content(snapshot.rest, store_.identity()));
  snapshot.library.asked.separate_jobs();
  set_state(std::move(snapshot.library), std::move(content), snapshot.rest.last());
  return absl::OkStatus();
}

std::unique_ptr<digest_source> shard_machine::begin_digest() {
  return digest_with_agenda(digest_of_content(store_.content()), agenda_);
}

// A later program would replay the requests in its own way, and the outcomes would not fit.
log_index shard_machine::unreadable_up_to() const {
  return std::max(library_machine::unreadable_up_to(), log_index(store_.content().requests_up_to));
}

}  // namespace troupe::entity_detail
