// The server as a follower: how it handles the appends of a leader.
#include "absl/strings/str_cat.h"
#include "actors/server/advice.h"
#include "actors/server/server.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

// Compares the text: only an optimised build gives equal literals of two files one address.
bool has_reason(const core::append_refusal& refusal, std::string_view reason) {
  return refusal.why != nullptr && refusal.why == reason;
}

// Advice about a refusal, in the words of tools/node and tools/ctl.
std::string way_forward(const node_context& node, const core::append_request& m,
                        const core::append_refusal& refusal) {
  const auto id = m.to.value;
  if (refusal.reply.verdict == core::verdict::replaced) {
    const auto plain = absl::StrCat(
        "If that directory is gone for good: `ctl remove ", id,
        "`; with --join it then joins by itself, else `ctl add-learner` and `ctl promote` it");
    return absl::StrCat(
        ". What it promised and acknowledged there is lost, so it may not continue under this id "
        "as if nothing had happened. ",
        replacement_advice(node, plain));
  }
  if (has_reason(refusal, core::another_cluster) && node.replica.host)
    return absl::StrCat(". Two groups have this name. To keep that of node ",
                        m.session.leader.leader.node.value, ", shut this host down, delete groups/",
                        node.replica.name, " and start it again. ", replacement_advice(node, ""));
  if (has_reason(refusal, core::another_cluster))
    return absl::StrCat(
        ". These are two clusters. Was one made by `ctl recover` (its data directory holds "
        "RECOVERED)? Then stop the members of the old one, and never empty the new one's "
        "directory. Was node ",
        id, " started with another --cluster than node ", m.session.leader.leader.node.value,
        " by mistake? Then stop it, empty its data directory, and start it with the same");
  return "";
}

// Whether a heartbeat ends where the log on the disk does. After a snapshot or a lost answer the
// leader may not know that, and an idle group has no further append that would tell it.
bool is_on_disk(const node_context& node, const core::append_request& m) {
  return node.replica.host && m.batches.empty() && m.committed == m.previous.index &&
         node.board->read(&metrics::last) == m.previous;
}

}  // namespace

caf::result<core::append_reply> server::on_append_request(const core::append_request& m) {
  auto promise = self_->make_response_promise<core::append_reply>();
  judge_append(m, promise);
  return promise;
}

void server::judge_append(const core::append_request& m, append_promise promise) {
  const core::known_directory known{m.incarnation, m.acknowledged, m.founded};
  if (m.to == node().id && guard_.on_addressed(m.cluster, known, static_cast<bool>(leader_))) {
    promise.deliver(core::append_reply{.session = m.session, .verdict = core::verdict::replaced});
    return;
  }
  if (!m.sleep || m.session.leader.leader != shown_leader_) wake();
  const bool full = node().board->disk_full();
  auto& measured = node().board->measured();
  if (m.session.leader == voter_.saved())
    measured.leader_short_of_space.store(m.use_reserve, std::memory_order_relaxed);
  if (const auto took = measured.follower_write.exchange(duration::max()); took != duration::max())
    candidate_.note_save(node().id, took);
  const auto at = now();
  auto decision = voter_.on_append_request(m, at, full, byte_count(measured.spare));
  const auto describe = [this, clock = node().clock.read(at)](core::append_reply& reply) {
    reply.applied = node().board->measured().applied.load(std::memory_order_relaxed);
    reply.versions = node().versions;
    reply.clock = clock.time;
    reply.clock_set_by = clock.since_start.set;
  };
  if (auto* accepted = std::get_if<core::accepted_append>(&decision)) {
    describe(accepted->reply);
    accepted->reply.disk_full |= full;
    if (full)
      for (const auto& b : accepted->batches) measured.take_spare(b->size().value, 0);
  }
  if (auto* refused = std::get_if<core::append_refusal>(&decision)) describe(refused->reply);
  const bool confirms = std::holds_alternative<core::accepted_append>(decision) &&
                        m.committed >= options_.committed &&
                        !std::exchange(commit_confirmed_, true);
  if (const auto heard = voter_.cluster_committed(); heard > voter_.committed() || confirms)
    node().board->post([&](metrics& all) { all.cluster_committed = heard; });
  const bool sleeps = std::holds_alternative<core::accepted_append>(decision) && may_sleep(m);
  if (!sleeps) wake();
  if (auto* first = std::get_if<core::save_vote_first>(&decision))
    return follow_then(first->wanted, [this, m, promise] { judge_append(m, promise); });
  if (auto* refusal = std::get_if<core::append_refusal>(&decision))
    return refuse_append(m, std::move(*refusal), std::move(promise));
  const bool campaigned = candidate_.campaigns();
  auto& accepted = std::get<core::accepted_append>(decision);
  candidate_.on_leader_alive(accepted.truncate_after || !accepted.batches.empty());
  if (!accepted.batches.empty()) clock_.note(accepted.batches.back()->time(), at);
  clock_.catch_up(m.time, at);
  watch_clock(m);
  if (auto* t = node().board->tracing())
    for (const auto& traced : m.traces) t->note(traced);
  if (sleeps) fall_asleep(voter_.saved().leader);
  accepted.reply.asleep = sleeps;
  if (is_on_disk(node(), m)) accepted.reply.durable = m.previous;
  // Each hand-over wakes the machine's thread. A request with new entries is followed by another
  // that tells their commit, so what is committed now may wait for that.
  const bool may_wait = !accepted.batches.empty() &&
                        voter_.committed() < voter_.log().last().index &&
                        feed_.is_recent(at, node().apply_step()) && !feed_.is_awaited();
  write(std::move(accepted), std::move(promise));
  if (!may_wait) hand_committed_over();
  if (campaigned || shown_leader_ != voter_.saved().leader) arm();
}

void server::refuse_append(const core::append_request& m, core::append_refusal refusal,
                           append_promise promise) {
  const auto verdict = refusal.reply.verdict;
  // The leader sent this request, which renewed its lease. The lease binds this node's own vote
  // too.
  if (verdict == core::verdict::conflict || has_reason(refusal, core::no_room)) {
    candidate_.on_leader_alive(false);
    watch_clock(m);
  }
  if (has_reason(refusal, core::no_room)) {
    hand_committed_over();
    purge(node().board->read(&metrics::snapshot), [](const caf::error&) {});
    self_->send(options_.machine, configure{});  // a snapshot is due now, which makes room
  }
  const bool for_operators = verdict == core::verdict::failed || verdict == core::verdict::replaced;
  if (for_operators && std::exchange(last_refusal_, refusal.why) != refusal.why)
    TROUPE_EVENT(warn) << "node " << node().id << " refuses an append: " << refusal.why
                       << way_forward(node(), m, refusal);
  promise.deliver(std::move(refusal.reply));
}

void server::watch_clock(const core::append_request& m) {
  if (m.time_offset) clock_watch_.look(node(), now(), m.time, *m.time_offset);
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
void server::write(core::accepted_append decision, append_promise promise) {
  if (!decision.wait_for_flush) {
    promise.deliver(std::move(decision.reply));
    return;
  }
  feed_.add(decision);
  note_membership(decision);
  append entries{voter_.saved(), decision.truncate_after, std::move(decision.batches)};
  promise.delegate(node().store,
                   append_and_reply{std::move(entries), {std::move(decision.reply), now()}});
}

void server::hand_committed_over() {
  const auto committed = voter_.committed();
  if (!feed_.has_news(committed)) return;
  node().board->post_committed(committed);
  self_->send(options_.machine, apply{committed, feed_.take_until(committed, now()), {}, false});
}

}  // namespace troupe
