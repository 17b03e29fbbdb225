// How the server installs a snapshot that comes from elsewhere, in place of its log.
#include "actors/protocol/server/server.h"
#include "proto/trace.h"

namespace troupe {

// -- from a leader --------------------------------------------------------------------------------

caf::result<core::snapshot_reply> server::on_snapshot_request(const core::snapshot_request& m) {
  if (m.donated_up_to && leader_) return core::snapshot_reply{m.session};
  wake();
  auto promise = self_->make_response_promise<core::snapshot_reply>();
  judge_snapshot(m, promise);
  return promise;
}

void server::judge_snapshot(const core::snapshot_request& m, snapshot_promise promise) {
  auto decision = voter_.on_snapshot_request(m, now());
  if (auto* first = std::get_if<core::save_vote_first>(&decision)) {
    const auto again = [this, m, promise] { judge_snapshot(m, promise); };
    if (!m.donated_up_to) return follow_then(first->wanted, again);
    candidate_.cancel();
    return save_vote_then(first->wanted, again);
  }
  auto* answer = std::get_if<core::answered_snapshot>(&decision);
  if (answer && answer->reply.verdict != core::verdict::matched) {
    const bool refused = answer->reply.verdict == core::verdict::failed;
    if (refused && std::exchange(last_refusal_, answer->why) != answer->why)
      TROUPE_EVENT(warn) << "node " << node().id << " refuses a snapshot: " << answer->why;
    promise.deliver(std::move(answer->reply));
    return;
  }
  // The leader counts the reply for its lease, also if this node needs no snapshot.
  const bool campaigned = candidate_.campaigns();
  if (!m.donated_up_to) candidate_.on_leader_alive(false);
  if (answer) {
    promise.deliver(std::move(answer->reply));
  } else if (m.donated_up_to && !donors_.admits(m, node().config.timing, now())) {
    promise.deliver(core::snapshot_reply{m.session});
  } else {
    state_repairer_.leave_it_to_leader();
    stage_piece(m, std::get<core::accepted_piece>(decision).reply, std::move(promise));
  }
  if (campaigned || shown_leader_ != voter_.saved().leader) arm();
}

void server::stage_piece(const core::snapshot_request& m, core::snapshot_reply reply,
                         snapshot_promise promise) {
  if (!node().sink) {
    promise.deliver(std::move(reply));
    return;
  }
  self_
      ->request(node().sink, caf::infinite,
                stage{m.cluster, m.snapshot, m.offset, m.bytes, m.length, voter_.founding()})
      .then(
          [this, reply, promise](const staged& s) mutable {
            reply.verdict = core::verdict::matched;
            reply.wanted = s.wanted;
            if (s.whole) return install(*s.whole, std::move(reply), std::move(promise));
            promise.deliver(std::move(reply));
          },
          [reply, promise](const caf::error&) mutable { promise.deliver(std::move(reply)); });
}

// The snapshot is durable. If the log has another entry in place of the snapshot's last one, the
// entries behind that were never committed (thesis 5.3).
void server::install(const storage::snapshot_meta& meta, core::snapshot_reply reply,
                     snapshot_promise promise) {
  const bool ours = voter_.cluster() == 0 || voter_.cluster() == meta.cluster;
  if (leader_ || !ours || !voter_.lacks(meta.last.last)) {
    reply.installed = ours;
    promise.deliver(std::move(reply));
    return;
  }
  begin_behind(meta, [reply, promise](bool done) mutable {
    reply.installed = done;
    if (!done) reply.verdict = core::verdict::failed;
    promise.deliver(std::move(reply));
  });
}

// Like saving a vote, this is one event: the next message is judged by the new log.
void server::begin_behind(const storage::snapshot_meta& meta, std::function<void(bool)> next) {
  TROUPE_EVENT(info) << "node " << node().id << " installs a snapshot up to " << meta.last.last;
  candidate_.cancel();
  self_->request(node().store, caf::infinite, reset_log{voter_.saved(), meta})
      .await(
          [this, next, upto = meta.last.last.index](const log_state& s) {
            if (!leader_) {
              refresh(s);
              voter_.on_committed(upto);
              learn_founding();
              feed_.clear();
            }
            self_->send(options_.machine, load_snapshot{});
            hand_committed_over();
            next(true);
            arm();
          },
          [next](const caf::error&) { next(false); });
}

// -- from another member, because the machine has no state ----------------------------------------

void server::on_machine_state(const machine_state& m) {
  wake();
  if (m.missing) know_others();
  state_repairer_.on_machine_state(m);
  if (leader_) self_->send(leader_.actor(), m);
  prefer();
  arm();
}

// Everything in a snapshot was committed, so it contradicts no entry that is known to be. A
// leader's log stays as it is.
void server::install_fetched(const storage::snapshot_meta& meta, std::function<void(bool)> next) {
  await_store(describe_log{}, [this, meta, next = std::move(next)](const log_state& s) {
    const auto& last = meta.last.last;
    if (s.view().contains(last) || (!leader_ && voter_.lacks(last)))
      return begin_behind(meta, next);
    next(false);
  });
}

// -- from raft::install_snapshot ------------------------------------------------------------------

// As with a leader's snapshot, a vote comes before the log. It makes an empty node a newcomer
// (acceptor.h), and keeps the node's term from being below that of its last entry.
caf::result<staged> server::on_stage(const stage& m) {
  if (!node().sink) return make_error(raft_errc::not_allowed);
  if (leader_ || founder_.at_work()) return make_error(raft_errc::not_ready);
  if (voter_.cluster() != 0 && voter_.cluster() != m.cluster) return make_error(raft_errc::invalid);
  if (core::are_different_foundings(founding_in_log(), m.founding))
    return make_error(raft_errc::invalid);
  wake();
  auto promise = self_->make_response_promise<staged>();
  const auto& writer = m.snapshot.last.leader;
  if (m.bytes.empty() && voter_.saved().leader.in < writer.in) {
    candidate_.cancel();
    save_vote_then({writer, false}, [this, m, promise] { stage_for_program(m, promise); });
  } else {
    stage_for_program(m, promise);
  }
  return promise;
}

void server::stage_for_program(stage m, caf::typed_response_promise<staged> promise) {
  const auto on_staged = [this, promise](const staged& s) mutable {
    if (!s.whole) return static_cast<void>(promise.deliver(s));
    if (voter_.cluster() != 0 && voter_.cluster() != s.whole->cluster)
      return static_cast<void>(promise.deliver(make_error(raft_errc::invalid)));
    install_fetched(*s.whole, [this, promise, s](bool is_installed) mutable {
      if (is_installed || !voter_.lacks(s.whole->last.last))
        promise.deliver(s);
      else
        promise.deliver(make_error(raft_errc::busy));
    });
  };
  m.founding = founding_in_log();  // the sender may not have known the snapshot's
  self_->request(node().sink, caf::infinite, std::move(m))
      .then(on_staged, [promise](caf::error& e) mutable { promise.deliver(std::move(e)); });
}

}  // namespace troupe
