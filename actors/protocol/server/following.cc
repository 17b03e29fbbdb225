// The server as a follower: how it handles the appends of a leader.
#include "absl/strings/str_cat.h"
#include "actors/core/election_rules.h"
#include "actors/protocol/server/server.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// Advice about a refusal, in the words of tools/node and tools/ctl.
std::string way_forward(const node_context& node, const core::append_request& m,
                        const core::append_refusal& refusal) {
  const auto id = m.to.value;
  const auto rejoin =
      absl::StrCat("stop it, `ctl remove ", id, "`, empty its directory, and start it with --join");
  if (refusal.why == core::refusal_reason::another_founding ||
      refusal.why == core::refusal_reason::contradicts_commit) {
    const auto plain = absl::StrCat("If this node's data is the outdated one: ", rejoin,
                                    ". Otherwise stop the other cluster");
    return ". " + node.policy->advice(node_policy::problem::replaced, plain);
  }
  if (refusal.reply.verdict == core::verdict::replaced) {
    const auto plain = absl::StrCat(
        "If that directory is gone for good: `ctl remove ", id,
        "`; with --join it then joins by itself, else `ctl add-learner` and `ctl promote` it. If "
        "its present directory is of an earlier cluster, empty that first");
    return absl::StrCat(
        ". What it promised and acknowledged there is lost, so it may not continue under this id "
        "as if nothing had happened. ",
        node.policy->advice(node_policy::problem::replaced, plain));
  }
  if (refusal.why != core::refusal_reason::another_cluster) return "";
  const auto plain = absl::StrCat(
      "These are two clusters. Was one made by `ctl recover` or `ctl restore` (its data directory "
      "holds RECOVERED) to replace the other? Then stop the members of the old one, and never "
      "empty the new one's directory. Was node ",
      id, " restored to repair only that member? Then ", rejoin,
      ". Was it started with another --cluster than node ", m.session.leader.leader.node.value,
      " by mistake? Then stop it, empty its data directory, and start it with the same");
  return ". " + node.policy->advice(node_policy::problem::another_cluster, plain);
}

// Whether a heartbeat ends where the log on the disk does. After a snapshot or a lost answer the
// leader may not know that, and one that sleeps has no further append that would tell it.
bool is_on_disk(const node_context& node, const core::append_request& m) {
  return m.batches.empty() && m.committed == m.previous.index &&
         node.facts->log.durable.load() == m.previous;
}

// What each reply tells the leader about this node.
void describe(const node_context& node, instant now, core::append_reply& reply) {
  const auto clock = node.clock.read(now);
  reply.applied = node.facts->machine.applied.load(std::memory_order_relaxed);
  reply.versions = node.versions;
  reply.clock = clock.time;
  reply.clock_set_by = clock.since_start.set;
}

// As in append_reply.
std::optional<core::founding_id> founding_report(const core::acceptor& voter,
                                                 const core::roster& memberships) {
  if (!voter.founding() && memberships.founding()) return std::nullopt;
  return voter.founding();
}

}  // namespace

caf::result<core::append_reply> server::on_append_request(const core::append_request& m) {
  if (m.to == node().id &&
      guard_.on_addressed(m.cluster, m.directory(), static_cast<bool>(leader_)))
    return core::append_reply{.session = m.session, .verdict = core::verdict::replaced};
  auto promise = self_->make_response_promise<core::append_reply>();
  if (m.donated_up_to)
    judge_donation(m, promise);
  else
    judge_append(m, promise);
  return promise;
}

// A donation (log_donor.h) is no sign of a leader.
void server::judge_donation(const core::append_request& m, append_promise promise) {
  if (leader_) return static_cast<void>(promise.deliver(core::append_reply{.session = m.session}));
  if (!known_leader()) wake();
  auto decision = voter_.on_append_request(m, now(), space_.is_full());
  if (auto* refusal = std::get_if<core::append_refusal>(&decision)) {
    hand_committed_over();
    if (refusal->why == core::refusal_reason::no_room) compactor_.free_space();
    return static_cast<void>(promise.deliver(std::move(refusal->reply)));
  }
  candidate_.cancel();
  if (const auto* first = std::get_if<core::save_vote_first>(&decision))
    return save_vote_then(first->wanted, [this, m, promise] { judge_donation(m, promise); });
  write(m, std::get<core::accepted_append>(std::move(decision)), std::move(promise));
  learn_founding();
  hand_committed_over();
  arm();
}

void server::judge_append(const core::append_request& m, append_promise promise) {
  if (m.session.leader.leader != shown_leader_) wake();
  candidate_.note_writes(node().facts->log);
  const auto at = now();
  auto decision = voter_.on_append_request(m, at, space_.is_full(), space_.spare());
  show_news(m, std::holds_alternative<core::accepted_append>(decision));
  if (auto* accepted = std::get_if<core::accepted_append>(&decision))
    return accept_append(m, std::move(*accepted), std::move(promise), at);
  if (auto* refusal = std::get_if<core::append_refusal>(&decision))
    return refuse_append(m, std::move(*refusal), std::move(promise));
  wake();
  follow_then(std::get<core::save_vote_first>(decision).wanted,
              [this, m, promise] { judge_append(m, promise); });
}

// Posts what a request has changed, which is seldom anything.
void server::show_news(const core::append_request& m, bool is_accepted) {
  const bool confirms =
      is_accepted && m.committed >= options_.committed && !std::exchange(commit_confirmed_, true);
  if (const auto heard = voter_.cluster_committed(); heard > voter_.committed() || confirms)
    node().board->post([&](metrics& all) { all.cluster_committed = heard; });
  if (m.session.leader == voter_.saved() &&
      std::exchange(news_.use_reserve, m.use_reserve) != m.use_reserve)
    node().board->post([&](metrics& all) { all.short_of_space = m.use_reserve; });
}

void server::accept_append(const core::append_request& m, core::accepted_append accepted,
                           append_promise promise, instant at) {
  describe(node(), at, accepted.reply);
  accepted.reply.founding = founding_report(voter_, roster_);
  accepted.reply.disk_full |= space_.is_full();
  if (space_.is_full())
    for (const auto& b : accepted.batches) space_.take(b->size());
  const bool sleeps =
      m.sleep && sleep_ && core::agrees_to_sleep(m, voter_) && !state_repairer_.state_missing();
  const bool campaigned = candidate_.campaigns();
  candidate_.on_leader_alive(accepted.truncate_after || !accepted.batches.empty());
  if (!accepted.batches.empty()) clock_.note(accepted.batches.back()->time(), at);
  clock_.catch_up(m.time, at);
  watch_clock(m);
  if (auto* t = node().board->tracing())
    for (const auto& traced : m.traces) t->note(traced);
  const auto leader = voter_.saved().leader;
  if (sleeps)
    sleep_->fall_asleep(leader);
  else if (sleep_)
    sleep_->on_leader_heard(leader, at);
  accepted.reply.asleep = sleeps;
  if (sleeps && is_on_disk(node(), m)) accepted.reply.durable = m.previous;
  // Each hand-over wakes the machine's thread. A request with new entries is followed by another
  // that tells their commit, so what is committed now may wait for that.
  const bool may_wait = !accepted.batches.empty() &&
                        voter_.committed() < voter_.log().last().index &&
                        feed_.is_recent(at, node().apply_step()) && !feed_.is_awaited();
  write(m, std::move(accepted), std::move(promise));
  learn_founding();
  if (!may_wait) hand_committed_over();
  if (campaigned || shown_leader_ != leader) arm();
}

void server::refuse_append(const core::append_request& m, core::append_refusal refusal,
                           append_promise promise) {
  describe(node(), now(), refusal.reply);
  const auto verdict = refusal.reply.verdict;
  if (verdict == core::verdict::conflict) refusal.reply.disk_full = space_.is_full();
  // The leader sent this request, which renewed its lease. The lease binds this node's own vote
  // too.
  if (verdict == core::verdict::conflict || refusal.why == core::refusal_reason::no_room) {
    candidate_.on_leader_alive(false);
    watch_clock(m);
    if (sleep_) sleep_->on_leader_heard(voter_.saved().leader, now());
  } else {
    wake();
  }
  if (refusal.why == core::refusal_reason::no_room) {
    hand_committed_over();
    compactor_.free_space();
  }
  const bool for_operators = verdict == core::verdict::failed || verdict == core::verdict::replaced;
  if (for_operators && std::exchange(last_refusal_, refusal.why) != refusal.why)
    TROUPE_EVENT(warn) << "node " << node().id << " refuses an append: " << refusal.why
                       << way_forward(node(), m, refusal);
  promise.deliver(std::move(refusal.reply));
}

void server::watch_clock(const core::append_request& m) {
  if (!m.time_offset) return;
  news_.time_offset = m.time_offset;
  clock_watch_.look(node(), now(), m.time, *m.time_offset);
}

// `wanted` is the vote of a leader that was elected.
void server::follow_then(const vote& wanted, then next) {
  candidate_.cancel();
  TROUPE_EVENT(info) << "node " << node().id << " follows leader " << wanted.leader.node
                     << " in term " << wanted.leader.in;
  depose(wanted.leader.node);
  save_vote_then(wanted, std::move(next));
}

// The reply is sent when everything that it claims is durable.
void server::write(const core::append_request& m, core::accepted_append decision,
                   append_promise promise) {
  if (!decision.wait_for_flush) {
    promise.deliver(std::move(decision.reply));
    return;
  }
  feed_.add(decision);
  note_membership(decision);
  const bool is_repeated = decision.batches.empty() && decision.reply.durable;
  const auto repeated = is_repeated ? m.batches.back()->tail() : log_tail();
  append entries{voter_.saved(), decision.truncate_after, std::move(decision.batches)};
  promise.delegate(node().store, append_and_reply{std::move(entries),
                                                  {std::move(decision.reply), now(), repeated}});
}

void server::hand_committed_over() {
  const auto committed = voter_.committed();
  if (!feed_.has_news(committed)) return;
  node().board->post_committed(committed);
  self_->send(options_.machine, apply{committed, feed_.take_until(committed, now()), {}, false});
}

}  // namespace troupe
