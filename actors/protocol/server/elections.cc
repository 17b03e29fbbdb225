// The server as a voter: which votes it grants, when it campaigns, and how its leaderships begin
// and end.
#include "actors/core/election_rules.h"
#include "actors/protocol/leader/leader.h"
#include "actors/protocol/server/server.h"
#include "caf/send.hpp"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {

// -- votes ----------------------------------------------------------------------------------------

// The server handles nothing else until the vote is durable, so no decision builds on an unsaved
// promise.
void server::save_vote_then(const vote& wanted, then next) {
  await_store(save_vote{wanted},
              [this, wanted, begun = now(), next = std::move(next)](const log_state& s) {
                candidate_.note_save(node().id, now() - begun);
                voter_.on_vote_saved(wanted, now(), chance_());
                refresh(s);
                next();
                arm();
              });
}

// A leader that transfers its leadership ends before the successor's vote request is judged, so its
// last writes are known when the logs are compared.
caf::result<core::vote_reply> server::on_vote_request(const core::vote_request& m) {
  if (m.to == node().id && guard_.on_addressed(m.cluster, m.voter, static_cast<bool>(leader_)))
    return make_error(raft_errc::storage_failed);
  // A replica that was removed may not know it, and must not keep the group awake. Nor may the
  // groups of a moved host all campaign at once, only because each has told its address.
  if (!only_tells_address(m) && (!known_leader() || roster_.members().contains(m.from))) {
    if (sleep_ && !leader_) sleep_->wake_leader(peers_);
    wake_group();
  }
  if (m.cluster == voter_.cluster() && !voter_.is_foreign(m.founding) &&
      roster_.members().admits(m.from, m.incarnation, m.last))
    peers_.hear(m.from, m.address);
  // A node that may not campaign asks nobody by itself. It finds a member that moved in this way,
  // and may need it to repair its log.
  if (!may_campaign() && peers_.elsewhere(m.from) && !voter_.lease_live(now()) &&
      candidate_.look() == core::roll_call::action::call)
    candidate_.call_roll();
  auto promise = self_->make_response_promise<core::vote_reply>();
  if (!leader_.gives_way_to(m, voter_)) {
    judge_vote(m, promise);
    return promise;
  }
  depose(m.from);
  refresh_then([this, m, promise] { judge_vote(m, promise), arm(); });
  return promise;
}

void server::judge_vote(const core::vote_request& m, vote_promise promise) {
  const bool has_nothing = m.wanted == vote{} && !m.last;
  if (has_nothing) candidate_.let_go(m.from);
  auto decision = voter_.on_vote_request(m, candidate_.floor(), static_cast<bool>(leader_), now(),
                                         roster_.members());
  if (auto* refusal = std::get_if<core::vote_refusal>(&decision)) {
    // The other node asks because it has no data. It must not take this one for a node without
    // data.
    refusal->reply.led |= founder_.cluster_exists();
    promise.deliver(refusal->reply);
    return;
  }
  candidate_.cancel();
  auto reply = std::get<core::grant>(decision).reply;
  reply.time = clock_.at(now());
  if (m.wanted == voter_.saved()) {
    promise.deliver(reply);
    publish();
    return;
  }
  save_vote_then(m.wanted, [promise, reply]() mutable { promise.deliver(reply); });
}

caf::result<core::transfer_reply> server::on_transfer_request(const core::transfer_request& m) {
  wake();
  const bool is_able =
      !leader_ && !guard_.holds_back() && !releases_.holds_back() && !space_.is_full();
  if (!is_able || !core::accepts_transfer(m, voter_, roster_, !state_repairer_.state_missing()))
    return core::transfer_reply{false};
  TROUPE_EVENT(info) << "node " << node().id << " starts an election: node " << m.leader.leader.node
                     << " transfers the leadership of term " << m.leader.leader.in;
  campaign(/*handed_by=*/m.leader);
  return core::transfer_reply{true};
}

// -- elections ------------------------------------------------------------------------------------

bool server::may_campaign() const {
  return !guard_.holds_back() && !releases_.holds_back() && core::may_campaign(voter_, roster_);
}

bool server::campaigns_by_itself() const {
  return may_campaign() && !leader_ &&
         (node().now->elections() || roster_.never_campaigns(node().id));
}

void server::campaign(const vote& handed_by) {
  if (!may_campaign() || leader_) return;
  if (!roster_.never_campaigns(node().id)) return candidate_.campaign(handed_by);
  donor_.begin();
  voter_.timer().start(now(), chance_());
  arm();
}

void server::campaign_in_time() {
  if (sleep_ && sleep_->skips_election(candidate_.removed())) return candidate_.cancel();
  switch (candidate_.look()) {
    case core::roll_call::action::stand:
      campaign();
      break;
    case core::roll_call::action::call:
      candidate_.call_roll();
      break;
    case core::roll_call::action::wait:
      break;
  }
}

// -- leaderships ----------------------------------------------------------------------------------

void server::lead() {
  TROUPE_CHECK(voter_.saved().committed && voter_.saved().leader.node == node().id,
               "a node leads under its own committed vote");
  TROUPE_CHECK(tail_.last == voter_.log().last(), "the leader continues the end of the stored log");
  wake();
  leader::options o;
  o.node = options_.node;
  o.server = self_;
  o.machine = options_.machine;
  o.elected = voter_.saved();
  o.election = std::max(candidate_.slowest_voter(),
                        leader_.patience(voter_.committed(), node().config.timing));
  o.voted = candidate_.take_voters();
  o.incarnation = voter_.incarnation();
  o.started = voter_.started();
  o.cluster = voter_.cluster();
  o.stream = leader_.leaderships() + 1;
  o.members = peers_.located(located_members());
  o.moved = o.members != roster_.members();
  o.founding.committed = voter_.founding();
  o.founding.in_log = founding_in_log();
  o.founding.unused = core::founding_id((guard_.run() ^ voter_.incarnation()) | 1);
  o.membership_at = members_at_;
  o.tail = tail_;
  o.clock = clock_;
  o.time_offset = news_.time_offset;
  o.log = voter_.log();
  o.peers = peers_.all();
  o.state = state_repairer_.state();
  o.news = machine_news_;
  // The leader posts what it knows under this vote.
  node().board->post([&](metrics& m) {
    m.vote = o.elected;
    m.totals.leaderships = o.stream;
  });
  leader_.begin(self_->spawn<caf::monitored>(as_actor<leader>, std::move(o)));
  publish();
}

// This node must know what its leader committed before it judges another leader's append: none of
// that may be truncated. The leader's own last message may come too late for that.
void server::depose(node_id successor) {
  if (!leader_) return;
  caf::anon_send(leader_.actor(), handing_over{successor});
  leader_.end(raft_errc::deposed);
  leader_.note_committed(node().facts->leader.committed);
  voter_.timer().start(now(), chance_());
}

void server::on_down(const caf::down_msg& m) {
  if (!leader_.ended(m)) return;
  voter_.timer().start(now(), chance_());
  refresh_then([this, at_once = leader_.take_campaign_again()] {
    at_once&& node().now->elections() ? campaign() : settle();
  });
}

// Some voter granted a candidacy that failed. This node campaigns above that vote at once.
// Otherwise the cluster would have no leader until a timer runs out.
void server::on_outvoted(const outvoted& m) {
  candidate_.exceed(m.saved);
  leader_.campaign_again(!m.saved.committed);
}

void server::on_led(const led& m) {
  leader_.note_committed(m.committed);
  voter_.on_committed(leader_.committed());
  if (m.time_offset && !voter_.leader(now())) news_.time_offset = m.time_offset;
}

// Sets the alarm for what this node does next, and shows what has changed.
void server::arm() {
  if (founder_.at_work()) return publish();
  if (const auto stalled = sleep_ ? sleep_->deadline() : std::nullopt)
    election_.set(self_, *stalled);
  else if (voter_.asleep())
    election_.cancel();
  else if (campaigns_by_itself())
    election_.set(self_, candidate_.next_look());
  else if (!leader_ && known_leader())
    election_.set(self_, voter_.leased_until());  // then the node knows of no leader any more
  else
    election_.cancel();
  publish();
}

}  // namespace troupe
