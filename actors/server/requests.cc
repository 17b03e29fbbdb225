// The server's handlers for clients, operators and other nodes.
#include "absl/strings/str_cat.h"
#include "actors/board/health.h"
#include "actors/board/status.h"
#include "actors/command_format.h"
#include "actors/messages/membership_codec.h"
#include "actors/messages/patience.h"
#include "actors/server/forward_span.h"
#include "actors/server/server.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

// -- clients --------------------------------------------------------------------------------------

template <class Message>
Message server::onward(Message m, node_id to) const {
  ++m.hops;
  m.incarnation = roster_.members().incarnation_of(to);
  return m;
}

// Whether a request was forwarded to the node that had this one's address before. A node without a
// cluster can do nothing with it, and may say why.
bool server::is_for_another(uint64_t incarnation) const {
  return incarnation != 0 && incarnation != voter_.incarnation() && voter_.cluster() != 0;
}

// Only the first node samples.
template <class Message>
trace_context server::trace_of(const Message& m) const {
  const auto* t = node().board->tracing();
  return t == nullptr || m.trace.sampled || m.hops > 0 ? m.trace : t->sample();
}

template <class Message>
caf::result<outcome> server::forward_traced(Message m, const peer_actor& leader) {
  const auto* t = node().board->tracing();
  const auto span = t != nullptr ? t->begin("raft.forward", m.trace) : nullptr;
  if (!span) return self_->delegate(leader, std::move(m));
  m.trace = span->context();
  const auto lost =
      std::is_same_v<Message, read> ? raft_errc::not_leader : raft_errc::outcome_unknown;
  const auto client = route::of_current(self_, outcome{m.id, lost, {}, {}, {}});
  const auto relay = self_->spawn(forward_span, client, span, m.patience);
  compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(leader),
                  caf::actor_cast<caf::strong_actor_ptr>(relay), caf::make_message_id(),
                  std::move(m), nullptr);
  return caf::delegated<outcome>{};
}

template <class Message>
caf::result<outcome> server::forward(const Message& m) {
  wake();
  // A leader whose machine has no state cannot serve, and looks for another leader.
  if ((leader_ && state_repairer_.state_missing()) || is_for_another(m.incarnation))
    return outcome{m.id, raft_errc::not_leader, {}, {}, {}};
  auto traced = m;
  traced.trace = trace_of(m);
  if (leader_) return self_->delegate(leader_.actor(), std::move(traced));
  const auto leader = known_leader();
  const auto peer = peers_.find(leader);
  if (!peer || m.hops >= max_hops) return outcome{m.id, raft_errc::not_leader, leader, {}, {}};
  TROUPE_EVENT(debug) << "node " << node().id << " forwards request=" << m.id << " to node "
                      << leader;
  return forward_traced(onward(std::move(traced), leader), peer);
}
template caf::result<outcome> server::forward(const propose& m);

// A read without an answer did nothing, so its route answers `not_leader`.
query server::query_of(const read& m) {
  auto to = route::of_current(self_, outcome{m.id, raft_errc::not_leader, {}, {}, {}});
  const auto* t = node().board->tracing();
  return {m.min_applied,
          std::move(to),
          m.id,
          m.queries,
          now() + bounded(m.patience),
          m.most,
          t != nullptr ? t->begin("raft.read", trace_of(m)) : nullptr};
}

caf::result<outcome> server::on_read(const read& m) {
  if (m.mode == read_mode::follower && !leader_) return read_here(m);
  if (m.mode != read_mode::stale) return forward(m);
  self_->send(options_.machine, query_of(m));
  return caf::delegated<outcome>{};
}

// A follower's read (thesis 6.4). The leader answers an empty read with its read index, and
// this node answers the queries when it has applied as much.
caf::result<outcome> server::read_here(const read& m) {
  wake();
  const auto leader = peers_.find(known_leader());
  if (!leader) return outcome{m.id, raft_errc::not_leader, known_leader(), {}, {}};
  const auto patience = bounded(m.patience);
  query q = query_of(m);
  const auto refuse = [this](const query& refused, raft_errc why) {
    refused.to.deliver(self_, outcome{refused.id, why, {}, {}, {}});
  };
  auto position = onward(read{m.id, {}, read_mode::linearizable, m.hops}, known_leader());
  self_->request(leader, patience, std::move(position))
      .then(
          [this, q, refuse](const outcome& o) mutable {
            if (o.code != raft_errc::none) return refuse(q, o.code);
            q.index = o.index;
            feed_.await(o.index);
            hand_committed_over();
            self_->send(options_.machine, std::move(q));
          },
          [q, refuse](const caf::error&) { refuse(q, raft_errc::not_leader); });
  return caf::delegated<outcome>{};
}

// -- other nodes ----------------------------------------------------------------------------------

caf::result<fetch_reply> server::on_fetch_request(const fetch_request& m) {
  if (m.cluster == 0 || m.cluster != voter_.cluster()) return make_error(raft_errc::not_allowed);
  auto promise = self_->make_response_promise<fetch_reply>();
  self_->request(node().store, caf::infinite, find_batches{m.wanted, log_repairer::piece})
      .then(
          [promise](const log_slice& s) mutable {
            const auto& found = s.batches;
            const auto most = std::min<size_t>(found.size(), wire::max_payloads);
            promise.deliver(fetch_reply{{found.end() - static_cast<long>(most), found.end()}});
          },
          [promise](caf::error& e) mutable { promise.deliver(std::move(e)); });
  return promise;
}

// -- what the node shows --------------------------------------------------------------------------

node_role server::role() const {
  if (leader_) return node_role::leader;
  if (candidate_.campaigns()) return node_role::candidate;
  const auto& members = roster_.members();
  if (candidate_.removed() || (!members.empty() && !members.contains(node().id)))
    return node_role::outsider;
  return members.is_voter(node().id) ? node_role::follower : node_role::learner;
}

// Called once for each event that changes any of these facts. A leader posts its own.
void server::publish() {
  const bool follows = !leader_ && known_leader() && known_leader() != node().id;
  shown_leader_ = leader_ || follows ? voter_.saved().leader : leader_id{};
  node().board->post([&](metrics& m) {
    m.role = role();
    m.vote = voter_.saved();
    m.cluster = voter_.cluster();
    m.leader = shown_leader_;
    m.purged = std::max(m.purged, voter_.log().purged().index);
    m.lost = voter_.lacks_entries() ? voter_.acknowledged() : log_id{};
    if (m.members_at != members_at_) {
      m.members_at = members_at_;
      m.members = roster_.members();
    }
    if (const auto& [at, before] = roster_.newest_up_to(m.committed); at != m.members_before_at) {
      m.members_before_at = at;
      m.members_before = before;
    }
    if (leader_) return;
    m.asleep = voter_.asleep();
    m.quorum_acked.reset();
    m.lease.reset();
    m.replication.clear();
  });
}

caf::result<status> server::on_status_request(const status_request& m) {
  if (m.of && m.of != node().id) {
    const auto peer = peers_.find(m.of);
    if (!peer) return make_error(raft_errc::invalid);
    return self_->delegate(peer, status_request{});
  }
  publish();  // a leader's lease may have ended since
  auto s = status_of(*node().board, now(), node().config.timing);
  if (const auto& host = node().replica.host; host && host->disk_full) {
    s.disk.full = true;
    if (leader_ && s.obstacle.empty()) s.obstacle = no_space_for_writes;
  }
  if (node().format) s.machine.description = node().format->description();
  s.incarnation = voter_.incarnation();
  s.run = guard_.run();
  s.client_address = node().config.client_address;
  return s;
}

// -- operators ------------------------------------------------------------------------------------

caf::result<done> server::on_initialize(const initialize& m) {
  if (!m.members.check(node().config.mode).ok() || !m.members.contains(node().id))
    return make_error(raft_errc::invalid);
  if (first_batch(m.members, node().replica.identity)->checksum() == voter_.cluster())
    return done{};
  if (voter_.acknowledged() || voter_.saved().leader) return make_error(raft_errc::not_allowed);
  peers_.update(m.members);
  founder_.begin(m.members, route::of_current(self_, make_error(raft_errc::outcome_unknown)));
  return caf::delegated<done>{};
}

done server::on_configure(const configure& m) {
  node().now->change(m);
  wake_group();
  if (m.compaction) self_->send(options_.machine, m);  // a snapshot may be due now
  arm();
  return {};
}

caf::result<admin_reply> server::on_admin(const admin_request& m) {
  if (is_for_another(m.incarnation)) return admin_reply{raft_errc::not_leader, {}, {}, ""};
  if (std::holds_alternative<host_command>(m.command))
    return admin_reply{
        raft_errc::not_allowed, {}, {}, "this is a single node, and no host of groups"};
  wake();
  if (const auto* e = std::get_if<elect>(&m.command)) return on_elect(m, e->who);
  if (const auto* s = std::get_if<snapshot_now>(&m.command)) return on_snapshot_now(m, s->who);
  if (const auto* p = std::get_if<purge_now>(&m.command)) return on_purge_now(m, *p);
  if (const auto* r = std::get_if<rebuild>(&m.command)) return on_rebuild(m, r->who);
  if (leader_) return self_->delegate(leader_.actor(), m);
  return pass_on(m, known_leader());
}

caf::result<admin_reply> server::pass_on(const admin_request& m, node_id to) {
  const auto peer = peers_.find(to);
  if (!peer || m.hops >= max_hops) return admin_reply{raft_errc::not_leader, to, {}, ""};
  return self_->delegate(peer, onward(m, to));
}

caf::result<admin_reply> server::pass_to_member(const admin_request& m, node_id who) {
  if (roster_.members().contains(who)) return pass_on(m, who);
  return admin_reply{
      raft_errc::not_allowed, {}, {}, absl::StrCat("node ", who.value, " is no member")};
}

caf::result<admin_reply> server::on_elect(const admin_request& m, node_id who) {
  const auto refuse = [](node_id leader, std::string why) {
    return admin_reply{raft_errc::not_allowed, leader, {}, std::move(why)};
  };
  if (!roster_.members().is_voter(who)) return refuse({}, "only a voter can be a candidate");
  if (who != node().id) return pass_on(m, who);
  if (leader_) return admin_reply{{}, node().id, {}, "it is already the leader"};
  // The leader's lease binds this node's own vote too: a lease read could be stale otherwise.
  if (voter_.lease_live(now()))
    return refuse(known_leader(),
                  absl::StrCat("another node leads; `ctl transfer ", who.value, "`"));
  if (guard_.holds_back()) return refuse({}, "it has just started at a new address; try again");
  if (!may_campaign())
    return refuse({},
                  voter_.lacks_entries()
                      ? "its log lacks entries since it was corrupt; other nodes send them first"
                      : "the cluster does not know this node's data directory");
  campaign();
  return admin_reply{};
}

}  // namespace troupe
