#include "actors/entities/machine/shard_machine.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/entities/leader/row_purge.h"
#include "actors/entities/machine/batch_prefetch.h"
#include "actors/entities/machine/shard_format.h"
#include "actors/entities/outside/shard_queries.h"
#include "actors/entities/outside/shard_tasks.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/entities/replica/shard_snapshot.h"
#include "actors/programs/actor_snapshot.h"
#include "actors/programs/snapshot_layout.h"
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

// These describe entities by their agreed types, or by the order of outcomes.
bool needs_outcomes(const own_entry& query) {
  using enum shard_request;
  const auto what = shard_request_in(query);
  return what && what != entity && what != due_tasks && what != tasks && what != set_aside_calls &&
         what != runs && what != keys;
}

}  // namespace

shard_machine::shard_machine(const shard_program& program, const std::string& group,
                             const std::shared_ptr<shard_accounting>& host)
    : library_machine(program.description(), {.version = program.machine_versions().oldest}),
      account_(host),
      store_(
          {program, group, host->metrics, [host, group] { return host->memory.make_store(group); }},
          library_, context_) {}

std::shared_ptr<const command_format> shard_machine::format() const {
  return std::make_shared<shard_format>(program_);
}

// -- commands -------------------------------------------------------------------------------------

void shard_machine::apply(log_index first, frames_view commands, frames& results) {
  prefetch_for_outcomes(store_, commands);
  library_machine::apply(first, commands, results);
  applied_commands_ += commands.size();
  update_account();
}

evaluated_commands shard_machine::evaluate_outcomes(moment now,
                                                    const command_format::readers& members,
                                                    frames_view commands) {
  auto result = evaluator_.evaluate(now, members, commands);
  check_disk();
  return result;
}

void shard_machine::set_leader(leader_id leader, bool follows_outage) {
  library_machine::set_leader(leader, follows_outage);
  evaluator_.set_leader(leader);
}

// A frozen shard serves no write, so its clock stands still and needs no batches.
void shard_machine::set_time(log_time now) {
  check_disk();
  if (store_.content().is_frozen) library_.clock.note_outage();
  library_machine::set_time(now);
  for (auto& [type, table] : store_.content().tables) table.changes().expire(library_.clock.now());
  update_account();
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
  TROUPE_CHECK(store_.has_outcomes(), "a decision precedes the first outcome");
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

void shard_machine::query(std::string_view question, frames& results) {
  library_machine::query(question, results);
  check_disk();
}

bool shard_machine::has_no_news(std::string_view question, std::string_view result) const {
  static const auto no_topics = result_with(std::optional(std::vector<change_topic>()));
  const auto own = result == no_topics ? own_entry_in(question) : std::nullopt;
  return own && shard_request_in(*own) == shard_request::changed_topics;
}

void shard_machine::set_clock(log_time now) {
  library_machine::set_clock(now);
  clock_ = now;
}

std::string shard_machine::problem() const { return problem_of(store_); }

std::string shard_machine::answer_own(const own_entry& entry) {
  if (!store_.has_outcomes() && needs_outcomes(entry))
    return error_result(
        make_error(raft_errc::not_ready, "the shard has not agreed on its types yet"));
  if (shard_request_in(entry) == shard_request::due_tasks) {
    const auto asked = payload_of<wanted_tasks>(entry);
    evaluator_.on_offer(asked.offer);
    return due_tasks(store_, asked);
  }
  if (entry.is<own_request::other, own_request::failures, own_request::held_work>())
    return answer_query(store_, entry);
  if (!entry.is<own_request::requirements>()) return library_machine::answer_own(entry);
  auto needs = requirements();
  if (library_.agreed)
    for (const auto& [name, version] : library_.agreed->keyed_versions)
      needs.keyed[name] = {store_.table_of(id_of_name(name))->oldest_stored_version(), version};
  for (const auto& [rows, owner] : store_.row_owners()) {
    auto& oldest = needs.keyed[store_.program().at(owner).name].first;
    if (const auto& table = *store_.table_of(rows); table.size() != 0)
      oldest = std::min(oldest, table.oldest_stored_version());
  }
  return result_with(needs);
}

// -- the whole state ------------------------------------------------------------------------------

void shard_machine::on_new_state() {
  store_.derive_from_content();
  evaluator_.start_over();
  follow_agreed_types();
  removal_began_at_.reset();
  update_account();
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
  adopt(std::move(snapshot.library), snapshot.rest.last());
  store_.replace(std::move(content));
  on_new_state();
  return absl::OkStatus();
}

std::unique_ptr<digest_source> shard_machine::begin_digest() {
  return digest_with_agenda(digest_of_content(store_.content()), agenda_);
}

// The leader frees erased rows in steps. Later erasures do not count, or the wait might not end.
absl::StatusOr<bool> shard_machine::remove_erased() {
  if (!removal_began_at_) removal_began_at_ = store_.content().last_number;
  if (has_rows_erased_before(*removal_began_at_)) return false;
  auto is_done = store_.content().records->remove_erased();
  if (!is_done.ok() || *is_done) removal_began_at_.reset();
  return is_done;
}

bool shard_machine::has_rows_erased_before(uint64_t entry) const {
  if (!has_erased_rows(store_)) return false;
  const auto oldest = store_.table_of(table_of_erased_sets())->first_key_from("");
  return erased_set::of_record(oldest).after_entry < entry;
}

// A later program would replay the requests in its own way, and the outcomes would not fit.
log_index shard_machine::unreadable_up_to() const {
  return std::max(library_machine::unreadable_up_to(), log_index(store_.content().requests_up_to));
}

}  // namespace troupe::entity_detail
