// How the state machine loads a snapshot, and halts without a state that it can use.
#include "actors/protocol/messages/placement.h"
#include "actors/protocol/messages/tell.h"
#include "actors/protocol/state/state_machine.h"
#include "actors/runtime/compat/system.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

machine_state state_machine::on_watch_machine() {
  options_.steps.follow(&activity_);
  watcher_ = self_->current_sender();
  tell(self_, watcher_, news_);
  for (const auto& s : recalled_) tell(self_, watcher_, handler_news{s});
  const auto& node = *options_.node;
  activity_.connect(node.policy->holds, [this](core::suspect refuted) {
    refuted.at = options_.node->id;
    tell(self_, watcher_, handler_news{refuted});
  });
  if (!compat::has_threads(self_->home_system())) return shown_;
  const auto tell_server = [to = caf::actor_cast<caf::actor>(watcher_)](handler_news m) {
    caf::anon_send(to, std::move(m));
  };
  watch_
      .emplace(activity_,
               activity_watch::options{node.id, node.board->group_name(), hang_timeout(node.config),
                                       options_.hosted->blocks(), tell_server})
      .start(self_->home_system());
  return shown_;
}

void state_machine::show(machine_state now) {
  using cause = machine_state::cause;
  shown_ = std::move(now);
  options_.node->board->post([&](metrics& m) {
    const bool lost = shown_.because == cause::lost;
    m.state_lost = lost ? shown_.why : "";
    m.machine.halted = lost ? "" : shown_.why;
    m.machine.diverged = shown_.because == cause::diverged;
  });
  tell(self_, watcher_, shown_);
}

void state_machine::halt(machine_state::cause because, std::string why) {
  state_ = state::missing;
  cleaner_.give_up();
  digests_.give_up();
  snapshots_.give_up();
  if (because == machine_state::cause::lost)
    TROUPE_EVENT(warn) << "the state machine has no state: " << why;
  else
    TROUPE_EVENT(error) << "state machine halted: " << why;
  show({true, std::move(why), because, std::max(applied_, stored_)});
  want_answers();
  serve_visits();
}

// Only a snapshot ends a divergence (on_loaded).
void state_machine::resume() {
  if (shown_.because == machine_state::cause::diverged) return halt(shown_.because, shown_.why);
  state_ = state::usable;
  if (shown_.missing) show({});
}

void state_machine::go_on() {
  if (std::exchange(load_again_, false)) return on_load_snapshot();
  advance();
  report();
}

void state_machine::on_digest(const digest_report& r) {
  if (r.digest) tell(self_, watcher_, digested{r.at, *r.digest});
  snapshots_.make_if_due();
}

void state_machine::on_diverged(const diverged& m) {
  if (!usable() || m.at != digests_.at()) return;
  halt(machine_state::cause::diverged, m.why);
  if (options_.node->sink) self_->send(options_.node->sink, m);
}

// A snapshot that is being made would come too late, and must not be read any more.
void state_machine::on_load_snapshot() {
  if (failed_) return;
  if (state_ == state::loading) {
    load_again_ = true;
    return;
  }
  state_ = state::loading;
  cleaner_.give_up();
  digests_.forget();
  snapshots_.give_up();
  self_->request(options_.node->sink, caf::infinite, open_snapshot{})
      .then([this](const opened_snapshot& o) { load(o); },
            [this](const caf::error& e) {
              if (code_of(e, raft_errc::storage_failed) == raft_errc::not_allowed)
                return on_corrupt({}, absl::DataLossError("there is no snapshot that can be read"));
              options_.node->board->fail(raft_errc::storage_failed,
                                         "the newest snapshot cannot be read");
              self_->quit(e);
            });
}

void state_machine::load(const opened_snapshot& o) {
  const auto end = o.from->meta().last.last.index;
  // Comes first: the snapshot may be quarantined while it is loaded.
  snapshots_.on_newest(end);
  if (end <= std::max(applied_, held_)) return on_loaded({}, *o.from);
  if (const auto why = rules_.obstacle(o.from->meta().version);
      !why.empty() && end > stored_ && o.from->meta().seed_state != log_index()) {
    halt(machine_state::cause::unsupported, "the snapshot " + why);
    return go_on();
  }
  const bool own_thread = options_.node->storage_blocks || options_.hosted->blocks();
  const snapshot_loader::options how{options_.hosted, o.from,     stop_loading_,
                                     options_.node,   own_thread, follows_};
  const auto where = as_pool(self_->home_system(), options_.node->for_program(own_thread));
  const auto loader = spawn_at<snapshot_loader, caf::linked>(*self_, where, how);
  self_->request(loader, caf::infinite, load_machine{})
      .then([this, from = o.from](const loaded_machine& r) { on_loaded(r, *from); },
            [this](const caf::error& e) { self_->quit(e); });
}

void state_machine::on_loaded(const loaded_machine& r, const storage::snapshot_reader& from) {
  if (!r.how.ok()) {
    const std::string why(r.how.message());
    if (r.has_storage_failed) return exit_with(raft_errc::storage_failed, why);
    if (r.touched && options_.node->format && absl::IsFailedPrecondition(r.how))
      return refuse_program(why);
    if (r.touched) return fail(why);
    if (!guarded([this] { rules_.remind(); })) return;
    if (absl::IsDataLoss(r.how)) return on_corrupt(from.meta().last.last, r.how);
    TROUPE_EVENT(error) << "the newest snapshot cannot be used: " << why;
    options_.node->board->fail(raft_errc::storage_failed, why);
    self_->quit(make_error(raft_errc::storage_failed));
    return;
  }
  if (from.meta().last.last.index > applied_) {
    auto reached = from.meta();
    reached.version = std::max(reached.version, r.version);
    begin_behind(reached, byte_count(from.size()));
    if (shown_.missing && applied_ > shown_.reached) show({});
  }
  resume();
  go_on();
}

void state_machine::begin_behind(const storage::snapshot_meta& snapshot, byte_count size) {
  applied_ = snapshot.last.last.index;
  committed_ = std::max(committed_, applied_);
  snapshots_.begin_behind(snapshot, size);
  cleaner_.note_change(applied_);
  membership_told_.reset();
  begin_results_at(snapshot.last);
  if (guarded([&] { rules_.restore(snapshot.version); }) && applied_ >= stored_) tell_membership();
  TROUPE_EVENT(info) << "the state machine is restored from the snapshot up to "
                     << snapshot.last.last << (applied_ >= held_ ? "" : ", and has later entries");
}

// The log may go back so far that the machine needs no snapshot.
void state_machine::on_corrupt(const log_id& snapshot, const absl::Status& loss) {
  const auto ask_log = [this, why = std::string(loss.message())] {
    self_->request(options_.node->store, caf::infinite, read_log{applied_.next(), byte_count(0)})
        .then([this](const log_slice&) { resume(), go_on(); },
              [this, why](const caf::error&) { halt(shown_.because, why), go_on(); });
  };
  self_->request(options_.node->sink, caf::infinite, quarantine{snapshot, loss})
      .then([ask_log](const done&) { ask_log(); }, [ask_log](const caf::error&) { ask_log(); });
}

}  // namespace troupe
