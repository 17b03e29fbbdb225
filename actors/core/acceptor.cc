#include "actors/core/acceptor.h"

#include <algorithm>
#include <utility>

#include "actors/core/invariants.h"
#include "proto/trace.h"

namespace troupe::core {

using reason = refusal_reason;

namespace {

// A log has no entry above the saved vote. A committed vote begins a lease, so a donation makes do
// with an uncommitted one where the order of votes allows it.
vote vote_for_writing(const auto& request, const vote& saved, vote_mode mode) {
  const vote uncommitted{request.session.leader.leader, false};
  return request.donated_up_to && may_follow(saved, uncommitted, mode) ? uncommitted
                                                                       : request.session.leader;
}

}  // namespace

acceptor::acceptor(state recovered, const timing& timing, vote_mode mode, instant now,
                   duration jitter)
    : state_(std::move(recovered)),
      timing_(timing),
      mode_(mode),
      started_(acknowledged()),
      leased_until_(now),
      timer_(timing, now, jitter) {
  committed_ = std::max(state_.log.purged().index, state_.compacted);
  if (state_.saved.leader.node) hear_of_leader(now, state_.lease);
  heard_ = false;
}

// -- votes ----------------------------------------------------------------------------------------

vote_decision acceptor::on_vote_request(const vote_request& request, std::optional<vote> floor,
                                        bool leading, instant now,
                                        const membership& members) const {
  TROUPE_SPAN(debug, "acceptor.vote", "n" << state_.id << " wanted=" << request.wanted);
  // After a restart, the lease may be for a candidate that never won.
  const bool led = leading || (leased_to_.committed && lease_live(now));
  vote_reply reply{state_.id,      request.candidacy,  false, state_.saved,
                   acknowledged(), state_.incarnation, led};
  const auto refuse = [&](reason why) -> vote_decision {
    TROUPE_EVENT(debug) << "refused: " << why << ", saved=" << state_.saved;
    return vote_refusal{reply, why};
  };
  if (request.to != state_.id) return refuse(reason::misaddressed);
  if (request.cluster != state_.cluster) return refuse(reason::another_cluster);
  if (is_foreign(request.founding)) return refuse(reason::another_founding);
  // `removed` is for people only: the candidate may have been removed while it was down.
  reply.removed = (leading || request.last < state_.log.last()) && !members.empty() &&
                  !members.contains(request.from);
  if (request.wanted.committed) return refuse(reason::committed_vote);
  if (request.wanted == vote{}) return refuse(reason::roll_call);
  if (!plausible(request.wanted)) return refuse(reason::implausible_vote);
  if (request.wanted.leader.node != request.from) return refuse(reason::vote_for_another);
  if (request.from == state_.id) return refuse(reason::from_self);
  // While this node leads, the leader writes to the log, and `state_.log` is out of date.
  if (leading) return refuse(reason::leading);
  const bool leased = lease_live(now) && request.from != leased_to_.leader.node;
  if (leased && request.handed_by != leased_to_) return refuse(reason::leader_alive);
  if (request.last < acknowledged()) return refuse(reason::log_behind);
  // A candidate whose log is ahead knows a later membership, and only it can win: so only one with
  // the same log must pass these checks.
  const bool same_log = request.last == state_.log.last();
  if (same_log && !members.admits(request.from, request.incarnation))
    return refuse(reason::candidate_replaced);
  if (same_log && newcomer()) return refuse(reason::newcomer);
  if (same_log && floor && request.wanted.leader < floor->leader)
    return refuse(reason::own_candidacy);
  if (!may_follow(state_.saved, request.wanted, mode_)) return refuse(reason::lower_vote);
  reply.granted = true;
  reply.saved = request.wanted;
  return grant{reply};
}

void acceptor::on_vote_saved(const vote& saved, instant now, duration jitter) {
  check_vote_step(state_.saved, saved, mode_);
  const bool same_leader = saved.leader == state_.saved.leader;
  state_.saved = saved;
  if (saved.committed) {
    timer_.start(now, jitter);
    hear_of_leader(now);
  } else if (!same_leader) {
    timer_.on_granted(now, jitter);
  }
}

// -- appends --------------------------------------------------------------------------------------

append_reply acceptor::reply_to(const append_request& request, verdict v) const {
  append_reply reply;
  reply.session = request.session;
  reply.round = request.round;
  reply.verdict = v;
  reply.saved = state_.saved;
  reply.incarnation = state_.incarnation;
  reply.lease = std::chrono::floor<std::chrono::milliseconds>(timing_.lease());
  if (request.acknowledged <= started_ && state_.incarnation != 0) reply.started = started_;
  return reply;
}

// A peer may send anything: a malformed request is refused.
std::optional<reason> acceptor::malformed(node_id to, const vote& leader, uint64_t cluster,
                                          log_index donated_up_to) const {
  if (to != state_.id) return reason::misaddressed;
  if (cluster != state_.cluster && state_.cluster != 0) return reason::another_cluster;
  if (!leader.committed || !plausible(leader)) return reason::not_a_leader;
  if (leader.leader.node == state_.id && !donated_up_to) return reason::from_self;
  return std::nullopt;
}

std::optional<reason> acceptor::malformed(const append_request& request) const {
  const vote& leader = request.session.leader;
  if (const auto why = malformed(request.to, leader, request.cluster, request.donated_up_to))
    return why;
  log_id last = request.previous;
  for (const batch_ptr& b : request.batches) {
    if (b->first_index() != last.index.next()) return reason::gap;
    if (b->leader() < last.leader || leader.leader < b->leader())
      return reason::leaders_out_of_order;
    last = b->last();
  }
  return std::nullopt;
}

// A donation needs no vote as high as the saved one, since no answer to it counts for a commit. A
// log that would get this node's vote has each entry that a leader may have committed by this
// node's acknowledgement (thesis 3.6.1). So taking that log removes none of them.
std::optional<reason> acceptor::refuses_sender(const vote& writer, log_index donated_up_to,
                                               instant now) const {
  if (!donated_up_to)
    return may_follow(state_.saved, writer, mode_) ? std::nullopt
                                                   : std::optional(reason::lower_vote);
  const log_id end{writer.leader, donated_up_to};
  if (state_.cluster == 0) return reason::another_cluster;
  if (lease_live(now)) return reason::leader_alive;
  if (end <= state_.log.last() || end < acknowledged()) return reason::log_behind;
  if (writer.leader.node == state_.id && exceeds(writer, state_.saved, mode_))
    return reason::from_self;
  return std::nullopt;
}

append_decision acceptor::on_append_request(const append_request& request, instant now, bool full,
                                            byte_count spare) {
  TROUPE_SPAN(trace, "acceptor.append",
              "n" << state_.id << " previous=" << request.previous
                  << " batches=" << request.batches.size());
  const vote& leader = request.session.leader;
  if (const auto why = malformed(request))
    return append_refusal{reply_to(request, verdict::failed), *why};
  const bool is_replaced = request.incarnation != 0 && request.incarnation != state_.incarnation;
  if (is_foreign(request.founding))
    return append_refusal{reply_to(request, is_replaced ? verdict::replaced : verdict::failed),
                          reason::another_founding};
  if (is_replaced) return append_refusal{reply_to(request, verdict::replaced), reason::replaced};
  if (const auto why = refuses_sender(leader, request.donated_up_to, now)) {
    TROUPE_EVENT(debug) << "rejected: " << leader << ", saved=" << state_.saved << ": " << *why;
    return append_refusal{reply_to(request, verdict::rejected), *why};
  }
  const auto needed = vote_for_writing(request, state_.saved, mode_);
  if (exceeds(needed, state_.saved, mode_)) return save_vote_first{needed};
  if (!request.donated_up_to) hear_of_leader(now);
  cluster_committed_ = std::max(cluster_committed_, request.committed);
  // Purged entries were applied, so they were committed and are the same on every node.
  const bool is_purged = request.previous.index < state_.log.purged().index;
  if (is_purged && state_.log.purged().leader < request.previous.leader)
    return append_refusal{reply_to(request, verdict::failed), reason::contradicts_commit};
  const bool known = state_.log.contains(request.previous) || is_purged;
  if (!known) {
    auto reply = reply_to(request, verdict::conflict);
    reply.hint = state_.log.floor(request.previous);
    TROUPE_EVENT(debug) << "conflict at " << request.previous << ", go on at " << reply.hint;
    return append_refusal{reply, reason::previous_missing};
  }
  const auto commands = [](const batch_ptr& b) { return b->kind() == batch_kind::commands; };
  if (full && std::ranges::any_of(request.batches, commands) &&
      !(request.use_reserve && fit(request.batches, spare))) {
    // What is applied can make way for a snapshot, so the node must learn what is committed.
    on_committed(std::min(request.committed, request.previous.index));
    auto reply = reply_to(request, verdict::failed);
    reply.disk_full = true;
    const auto missing =
        std::ranges::find_if(request.batches, [&](const batch_ptr& b) { return lacks(b->last()); });
    if (missing == request.batches.end()) return accept(request);
    const log_index before = (*missing)->first_index() - 1;
    if (before < committed_ || before >= state_.log.last_index())
      return append_refusal{reply, reason::no_room};
    // What they replace is removed, which makes room for them when they come again.
    state_.log.truncate_after(before);
    return accepted_append{before, {}, reply, /*wait_for_flush=*/true};
  }
  return accept(request);
}

bool acceptor::fit(const std::vector<batch_ptr>& batches, byte_count spare) const {
  byte_count size;
  for (const auto& b : batches) size += lacks(b->last()) ? b->size().value : 0;
  return size <= spare;
}

append_decision acceptor::accept(const append_request& request) {
  accepted_append decision;
  decision.reply = reply_to(request, verdict::matched);
  log_id verified = request.previous;
  for (const batch_ptr& b : request.batches) {
    verified = b->last();
    // An old request may arrive again after newer ones: entries that are in the log stay (thesis
    // 3.5).
    const bool have = decision.batches.empty() &&
                      (state_.log.contains(verified) || verified.index < state_.log.purged().index);
    if (!have) decision.batches.push_back(b);
  }
  if (!decision.batches.empty()) {
    const log_index before = decision.batches.front()->first_index() - 1;
    if (before < committed_)
      return append_refusal{reply_to(request, verdict::failed), reason::contradicts_commit};
    if (before < state_.log.last_index()) {
      check_truncation(before, committed_);
      state_.log.truncate_after(before);
      decision.truncate_after = before;
    }
    for (const batch_ptr& b : decision.batches) state_.log.append(b->leader(), b->last_index());
    keep_promise();
  }
  if (!request.batches.empty()) {
    decision.reply.durable = verified;
    decision.wait_for_flush = true;
  }
  // Nothing shows that purged entries were these. The acknowledgement of a later one covers them.
  if (verified.index < state_.log.purged().index) decision.reply.durable = {};
  on_committed(std::min(request.committed, verified.index));
  return decision;
}

void acceptor::on_log_written(log_view log) {
  state_.log = std::move(log);
  committed_ = std::max(committed_, state_.log.purged().index);
  keep_promise();
}

// Once the log has those entries again, a leader may truncate it below them, like any log.
void acceptor::keep_promise() {
  if (!lacks_entries()) state_.promised = {};
}

void acceptor::on_committed(log_index committed) {
  committed_ = std::max(committed_, std::min(committed, state_.log.last_index()));
}

// -- snapshots ------------------------------------------------------------------------------------

snapshot_decision acceptor::on_snapshot_request(const snapshot_request& request, instant now) {
  snapshot_reply reply{request.session, verdict::failed, 0,
                       false,           state_.saved,    state_.incarnation};
  reply.lease = std::chrono::floor<std::chrono::milliseconds>(timing_.lease());
  const auto answer = [&](verdict v, reason why) -> snapshot_decision {
    TROUPE_EVENT(debug) << "snapshot up to " << request.snapshot.last << ": " << why;
    reply.verdict = v;
    return answered_snapshot{reply, why};
  };
  const vote& leader = request.session.leader;
  const log_id& last = request.snapshot.last;
  if (const auto why = malformed(request.to, leader, request.cluster, request.donated_up_to))
    return answer(verdict::failed, *why);
  if (!last || leader.leader < last.leader)
    return answer(verdict::failed, reason::impossible_snapshot);
  if (request.incarnation != 0 && request.incarnation != state_.incarnation)
    return answer(verdict::replaced, reason::replaced);
  if (is_foreign(request.founding)) return answer(verdict::failed, reason::another_founding);
  if (const auto why = refuses_sender(leader, request.donated_up_to, now))
    return answer(verdict::rejected, *why);
  const auto needed = vote_for_writing(request, state_.saved, mode_);
  if (exceeds(needed, state_.saved, mode_)) return save_vote_first{needed};
  if (!request.donated_up_to) hear_of_leader(now);
  if (lacks(last)) return accepted_piece{reply};
  const bool known = last.index < state_.log.purged().index || state_.log.contains(last);
  if (!known) return answer(verdict::failed, reason::contradicts_commit);
  reply.installed = true;
  reply.wanted = request.snapshot.size;
  return answer(verdict::matched, reason::nothing_new);
}

// -- time -----------------------------------------------------------------------------------------

bool acceptor::newcomer() const { return state_.joined && state_.incarnation != 0 && !named_; }

bool acceptor::lease_live(instant now) const { return asleep_ || now < leased_until_; }

void acceptor::wake(instant alive) {
  asleep_ = false;
  leased_until_ = std::max(leased_until_, alive + timing_.lease());
}

// A node holds no lease of itself. A renewal never shortens a lease: the leader may not get the
// reply, and go on relying on a longer one from before a restart.
void acceptor::hear_of_leader(instant now, duration at_least) {
  if (std::exchange(leased_to_, state_.saved) != state_.saved) leased_until_ = now;
  if (leased_to_.leader.node != state_.id)
    leased_until_ = std::max(leased_until_, now + std::max(timing_.lease(), at_least));
  heard_ = true;
  timer_.on_leader_heard();
}

node_id acceptor::leader(instant now) const {
  const bool follows = heard_ && state_.saved.committed && lease_live(now);
  return follows ? leased_to_.leader.node : node_id{};
}

}  // namespace troupe::core
