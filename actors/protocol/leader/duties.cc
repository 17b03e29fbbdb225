// What the leader passes on to its parts: the reports of followers, the orders of operators, the
// news of the node's other actors, and the time. None of it decides what is committed.
#include <algorithm>
#include <vector>

#include "actors/protocol/leader/leader.h"
#include "proto/trace.h"

namespace troupe {

// -- followers ------------------------------------------------------------------------------------

// Call it before the acknowledgement is counted: a commit registers the data directories that are
// known by then, and compares the clocks.
void leader::on_report(const acked& m, instant at) {
  members_.on_answer(m.from, m.incarnation);
  if (!m.report) return;
  const auto& report = *m.report;
  space_.on_follower_disk(m.from, report.disk_full);
  recount_space();
  protocol_.on_clock(m.from, report.clock, m.sent, at, report.clock_set_by);
  relief_.on_follower(m.from, report.applied);
  offers_.hear(m.from, report.versions, at);
  switch_if_agreed();
  formats_.hear(m.from, report.versions.format, [&] { return followers_.link(m.from); });
  clock_.on_follower(at);
  members_.on_report(m, report);
}

void leader::on_forgot(const forgot& m) {
  if (!followers_.current(m.from, m.session)) return;
  protocol_.forget(m.from, m.replaced);
  share_lease();
  if (m.replaced) members_.on_replaced(m.from);
}

void leader::switch_if_agreed() {
  if (why_no_entry() != raft_errc::none) return;
  machines_.switch_if_agreed(now());
  if (formats_.awaits_switch() && offers_.may_switch_by_itself(protocol_.members(), now()))
    formats_.allow_switch();
}

void leader::on_founder_wait_ended() {
  switch_if_agreed();
  if (machines_.is_too_old()) evaluations_.refuse(raft_errc::busy);
  evaluator_.on_readiness_changed();
}

void leader::recount_space() {
  if (!space_.recount(protocol_.members())) return;
  followers_.announce_shortage(space_.is_short());
  publish();
}

// -- operators ------------------------------------------------------------------------------------

caf::result<admin_reply> leader::on_admin(const admin_request& m) {
  note_work();
  if (pulses_) pulses_->count_as_signs_of_life(now());
  const admin_reply dropped{raft_errc::outcome_unknown, {}, {}, "the leader stepped down"};
  const admin_answer answer = [to = route::of_current(self_, dropped)](admin_reply reply) {
    to.deliver_in(nullptr, std::move(reply));
  };
  const membership_change::activity activity{!gathering_.empty(), static_cast<bool>(transfer()),
                                             now(), relief_.lacks_state()};
  const auto* new_version = std::get_if<switch_version>(&m.command);
  if (std::holds_alternative<abort_change>(m.command)) {
    members_.on_abort(activity, answer);
  } else if (!protocol_.active(now())) {
    answer({raft_errc::quorum_lost});
  } else if (const auto* c = std::get_if<change_members>(&m.command)) {
    members_.on_order(*c, activity, now() + m.patience, answer);
  } else if (const auto* t = std::get_if<troupe::transfer>(&m.command)) {
    handover_.on_order(t->to, m.patience, answer);
  } else if (std::holds_alternative<abort_transfer>(m.command)) {
    handover_.on_abort(answer);
  } else if (!new_version && !std::holds_alternative<check_states>(m.command)) {
    answer({raft_errc::none, node().id, {}, "it is already the leader"});
  } else if (const auto why = why_no_entry(); why != raft_errc::none) {
    answer({why, node().id});
  } else if (new_version) {
    if (pulses_) pulses_->demand_answers();
    machines_.on_switch_order(new_version->to, now(), answer);
  } else {
    machines_.on_check_order(now(), answer);
  }
  return caf::delegated<admin_reply>{};
}

// -- the node's other actors ----------------------------------------------------------------------

void leader::on_disk_news(const disk_news& m) {
  if (!space_.on_own_disk(m.space)) return;
  recount_space();
  relief_.on_disk_changed();
  if (!space_.is_full()) return;
  // These commands are not in the log, so nothing happened.
  formats_.on_commands_dropped();
  for (auto& c : gathering_.drop()) {
    work_.remove(work_bound::cost(c.bytes));
    c.to.deliver(self_, outcome{c.id, relief_.why_no_space()});
  }
  evaluations_.refuse(relief_.why_no_space());
  self_->send(options_.server, make_room{});
  watch();
}

void leader::on_machine_state(const machine_state& m) {
  note_work();
  relief_.on_machine_state(m);
  if (m.missing) {
    evaluations_.refuse(raft_errc::busy);
    handover_.make_way();
  }
  watch();
}

// The log keeps what the followers lack that have answered recently.
purge_log leader::on_snapshot_kept(const snapshot_kept& m) const {
  std::vector<log_index> needed;
  const auto recently =
      now() - 10 * timing().election_timeout_max - node().policy->share.stall_timeout();
  for (const auto& [id, replicator] : followers_.actors())
    if (protocol_.last_heard(id) >= recently) needed.push_back(protocol_.durable(id).index);
  return {core::purge_point(node().compaction(), m.last, m.before, m.since, needed)};
}

// -- time -----------------------------------------------------------------------------------------

void leader::on_tick(const tick& t) {
  if (notice_.on_tick(self_, t)) tell_commit();
  clock_.on_tick(t);
  formats_.on_tick(t);
  if (founders_.on_tick(t)) on_founder_wait_ended();
  const auto due = watch_.deadline();
  if (!watch_.on_tick(self_, t)) return;
  const auto at = now();
  if (!keeps_quorum(*due, at) || !handover_.on_time(at)) return;
  members_.on_time();
  if (machines_.is_too_old()) switch_if_agreed();  // no member may answer
  if (pulses_ && (members_.is_changing() || transfer())) pulses_->demand_answers();
  step_down_if_unfit(at);
  // A snapshot may have been under way the last time.
  if (space_.is_full()) self_->send(options_.server, make_room{});
  handover_.make_way();
  if (relief_.can_serve()) members_.correct_own_address();
  clock_.compare_clocks();
  if (!space_.is_full() && !transfer()) machines_.check_if_due(now());
  if (clock_.is_untold()) tell_time(/*has_jumped=*/true);
  watch();
  if (!sleep_ || !sleep_->was_quiet() || !is_idle()) return;
  if (sleep_->is_awake() && notice_.take()) tell_commit();
  sleep_->doze(now());
}

// Ends the leadership if no quorum answers. `due` is when this look should have been.
bool leader::keeps_quorum(instant due, instant at) {
  if (pulses_) pulses_->count_as_signs_of_life(at);
  const auto deadline = protocol_.deadline(at);
  if (at < deadline) return true;
  // After a tick that is late, as on a busy machine, there may be answers that were not read yet.
  if (due < deadline) {
    watch_.set(self_, at + timing().heartbeat_interval);
    return false;
  }
  if (members_.undo_joint()) return true;
  end(raft_errc::quorum_lost);
  return false;
}

void leader::step_down_if_unfit(instant at) {
  if (protocol_.disk_hangs(at) && !transfer()) {
    TROUPE_EVENT(warn) << "node " << node().id << ": the disk does not respond; stepping down";
    handover_.step_down();
  }
  // Without a successor, this node would win the next election too.
  if (!transfer() && formats_.is_outnumbered() && protocol_.successor(at)) {
    TROUPE_EVENT(error) << "node " << node().id << ": other members run another program";
    handover_.step_down();
  }
}

// Sets the alarm for the next deadline.
void leader::watch() {
  const auto at = now();
  // While the disk writes, another voter's may turn out to be far quicker.
  const bool is_writing = protocol_.durable(node().id) != protocol_.last().last;
  const auto interval = is_writing ? timing().heartbeat_interval : node().idle_interval();
  auto look = std::min(protocol_.deadline(at), at + interval);
  if (pulses_) look = pulses_->next_look(look, members_.is_changing(), at);
  if (sleep_ && sleep_->is_asleep())
    watch_.cancel();
  else
    watch_.set(self_, std::min({look, members_.deadline(), handover_.next_look(at)}));
  publish();
}

// Updates the board (observed.h). The server clears this part when the leadership is over.
void leader::publish() {
  share_lease();
  published_ = now();
  const auto acked = protocol_.quorum_heard(published_);
  const auto peers = followers_.actors();
  std::optional<leader_lease> lease;
  if (const auto shown = lease_.shown(published_, clock_.resumed(), transfer().is_closed()))
    lease = {options_.elected.leader, protocol_.first_own().value, shown->from, shown->until};
  node().board->post([&](metrics& m) {
    if (m.vote != options_.elected) return;
    m.lease = lease;
    if (m.asleep) m.woke_at = published_;
    m.asleep = sleep_ && sleep_->is_asleep();
    m.short_of_space = node().board->measured().short_of_space = space_.is_short();
    m.quorum_acked = acked;
    m.stall_timeout = node().policy->share.stall_timeout();
    std::erase_if(m.replication, [&](const auto& p) { return !peers.contains(p.first); });
    for (const auto& [id, actor] : peers) m.replication[id].heard = protocol_.last_heard(id);
  });
}

// -- sleep ----------------------------------------------------------------------------------------

void leader::note_work() {
  if (!sleep_) return;
  sleep_->on_work();
  if (!sleep_->is_awake()) sleep_->wake(now());
}

bool leader::is_idle() const {
  const auto& last = protocol_.last().last;
  const bool settled = protocol_.committed() == last.index &&
                       protocol_.durable(node().id) == last &&
                       evaluations_.applied() == last.index && !protocol_.members().joint();
  const bool has_requests = !gathering_.empty() || reads_.has_unconfirmed() ||
                            !evaluations_.empty() || members_.is_changing() || transfer();
  const bool must_make_way = !protocol_.members().may_lead(node().id) && protocol_.successor(now());
  return settled && !has_requests && !must_make_way && relief_.can_serve() &&
         !members_.doubts_own_address() && node().now->heartbeats() && !node().now->uses_lease();
}

void leader::on_wake_up(const wake_up& m) {
  const bool writes = m.write && is_idle();
  note_work();
  if (writes) tell_time();
  if (pulses_) pulses_->demand_answers();
}

}  // namespace troupe
