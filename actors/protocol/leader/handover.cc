// The end of a leadership. The leader transfers it on request (thesis 3.10), when this node was
// removed, or when another one is better off (relief.cc). It gives it up when no quorum answers.
#include "absl/strings/str_cat.h"
#include "actors/protocol/leader/leader.h"
#include "proto/trace.h"

namespace troupe {

// -- transfer -------------------------------------------------------------------------------------

void leader::step_transfer() {
  if (transfer_.try_close(now())) {
    if (!gathering_.empty()) seal(batch_kind::commands);
    evaluations_.refuse(raft_errc::busy);
    watch();
  }
  if (!transfer_.try_ask()) return;
  const auto to = transfer_.successor();
  lease_.on_successor_asked();
  publish();
  self_->send(options_.server, handing_over{to});
  const core::transfer_request request{
      to,         options_.elected,      protocol_.last().last, options_.cluster,
      group_id(), purged_without_state()};
  self_->request(followers_.link(to), timing().election_timeout_min, request)
      .then(
          [this, to](const core::transfer_reply& r) {
            if (!r.accepted) transfer_.ask_again(to);
          },
          [this, to](const caf::error&) { transfer_.ask_again(to); });
}

void leader::abort_transfer_for(const admin_answer& answer) {
  if (!transfer_ || transfer_.is_final())
    return answer({raft_errc::not_allowed, {}, {}, "no transfer is in progress"});
  abandon_transfer(raft_errc::dropped, "the transfer was aborted");
  answer({raft_errc::none, own_id()});
}

void leader::on_outvoted(const outvoted& m) {
  // A peer may claim anything. Only a greater vote, which a node can have saved, ends this
  // leadership.
  if (!core::plausible(m.saved) || !core::exceeds(m.saved, options_.elected, node().config.mode))
    return;
  // The successor's uncommitted vote shows only that it campaigns. If it is elected, it says so
  // itself.
  const bool succeeded = transfer_ && m.saved.leader.node == transfer_.successor();
  if (succeeded && !m.saved.committed) return;
  transfer_.on_elected(m.saved.leader.node);
  TROUPE_EVENT(info) << "node " << own_id() << " has seen a higher vote, for node "
                     << m.saved.leader.node << " in term " << m.saved.leader.in;
  self_->send(options_.server, m);
  end(raft_errc::deposed);
}

void leader::abandon_transfer(raft_errc code, std::string why) {
  relief_.on_declined(transfer_.successor());
  self_->send(options_.server, handing_over{});
  transfer_.abandon(code, std::move(why));
  tend_members();  // continues changes that waited meanwhile
}

// -- when this node cannot go on ------------------------------------------------------------------

void leader::leave() {
  if (transfer_) return transfer_.make_final();
  const auto to = protocol_.successor(now());
  if (!to) return end(raft_errc::deposed);
  transfer_.begin(to, now());
  transfer_.make_final();
  start_transfer();
}

void leader::on_tick(const tick& t) {
  if (notice_.on_tick(self_, t)) tell_commit();
  on_time_tick(t);
  formats_.on_tick(t);
  const auto due = watch_.deadline();
  if (!watch_.on_tick(self_, t)) return;
  const auto time = now();
  note_pulses();
  const bool silent = time >= protocol_.deadline(time);
  // After a tick that is late, as on a busy machine, there may be answers that were not read yet.
  if (silent && due < protocol_.deadline(time))
    return watch_.set(self_, time + timing().heartbeat_interval);
  if (silent && !change_.undo_joint()) return end(raft_errc::quorum_lost);
  if (silent) start_change();
  if (time >= transfer_.deadline()) {
    if (transfer_.is_final()) return end(raft_errc::deposed);
    abandon_transfer(raft_errc::not_ready, absl::StrCat("node ", transfer_.successor().value,
                                                        " did not take over in time"));
  }
  step_transfer();
  if (change_.on_time(now())) tend_members();
  // These two need the followers' own answers, for which no pulse stands in.
  if (change_ || transfer_) wake_replicators();
  if (protocol_.disk_hangs(time) && !transfer_) {
    TROUPE_EVENT(warn) << "node " << own_id() << ": the disk does not respond; stepping down";
    leave();
  }
  // Without a successor, this node would win the next election too.
  if (!transfer_ && formats_.is_outnumbered() && protocol_.successor(time)) {
    TROUPE_EVENT(error) << "node " << own_id() << ": other members run another program";
    leave();
  }
  // A snapshot may have been under way the last time.
  if (space_.is_full()) self_->send(options_.server, make_room{});
  make_way();
  if (can_serve() && address_.has_moved(protocol_.members(), followers_) && !change_ &&
      !transfer_ && protocol_.settled())
    write_membership(address_.corrected(protocol_.members()));
  compare_clocks();
  if (!space_.is_full() && !transfer_) machines_.check_if_due(now());
  if (time_.is_untold()) tell_time();
  watch();
  if (!sleep_.was_quiet() || !is_idle()) return;
  if (sleep_.is_awake() && notice_.take()) tell_commit();
  sleep_.doze(now());
}

bool leader::is_idle() const {
  const auto& last = protocol_.last().last;
  const bool settled = protocol_.committed() == last.index && protocol_.durable(own_id()) == last &&
                       evaluations_.applied() == last.index && !protocol_.members().joint();
  const bool has_requests = !gathering_.empty() || reads_.has_unconfirmed() ||
                            !evaluations_.empty() || change_ || transfer_;
  return settled && !has_requests && can_serve() && !address_.is_in_doubt(protocol_.members()) &&
         node().now->heartbeats() && !node().now->uses_lease();
}

void leader::on_wake_up(const wake_up& m) {
  const bool writes = m.write && is_idle();
  note_work();
  if (writes) tell_time();
  wake_replicators();
}

void leader::note_pulses() {
  const auto& policy = *node().policy;
  if (const auto timeout = policy.stall_timeout(); timeout > duration())
    for (const auto& [id, member] : protocol_.members().nodes())
      if (policy.is_up(id)) protocol_.on_host_alive(id, now(), timeout);
}

// Sets the alarm for the next deadline.
void leader::watch() {
  const auto time = now();
  // While the disk writes, another voter's may turn out to be far quicker.
  const bool writing = protocol_.durable(own_id()) != protocol_.last().last;
  // The sooner groups sleep, the more of them can wake in a second.
  const auto idle = node().policy->is_hosted ? node().background_interval() : timing().lease();
  // A leader without a quorum refuses requests, so on a busy host it may step down late.
  const auto look = node().policy->is_busy()
                        ? node().shared_moment(time + idle)
                        : std::min(protocol_.deadline(time),
                                   time + (writing ? timing().heartbeat_interval : idle));
  auto next = std::min({look, change_.deadline(), transfer_.deadline()});
  if (transfer_ || (change_ && node().policy->is_busy()))
    next = std::min(next, time + timing().heartbeat_interval);
  sleep_.is_asleep() ? watch_.cancel() : watch_.set(self_, next);
  publish();
}

}  // namespace troupe
