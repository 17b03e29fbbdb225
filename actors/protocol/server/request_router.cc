#include "actors/protocol/server/request_router.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/patience.h"
#include "actors/protocol/server/forward_span.h"
#include "proto/trace.h"

namespace troupe {

request_router::request_router(const server_part& base, const own_leader& leader,
                               state_machine_actor machine,
                               std::function<void(log_index)> await_entry)
    : server_part(base),
      leader_(leader),
      machine_(std::move(machine)),
      await_entry_(std::move(await_entry)) {}

// A node without a cluster need not turn the request away here: it cannot carry out the request in
// any case, and its ordinary answer may say why.
bool request_router::is_for_another(uint64_t incarnation) const {
  return incarnation != 0 && incarnation != voter_.incarnation() && voter_.cluster() != 0;
}

template <class Request>
Request request_router::addressed(Request m, node_id to) const {
  ++m.hops;
  m.incarnation = members().incarnation_of(to);
  return m;
}

// Only the node that gets a request from the client decides whether it is traced. Otherwise each
// hop would give it another chance to be sampled.
template <class Request>
trace_context request_router::trace_of(const Request& m) const {
  const auto* t = node_.board->tracing();
  return t == nullptr || m.trace.sampled || m.hops > 0 ? m.trace : t->sample();
}

template <class Request>
caf::result<outcome> request_router::forward(Request m, const peer_actor& leader) {
  const auto* t = node_.board->tracing();
  const auto span = t != nullptr ? t->begin("raft.forward", m.trace) : nullptr;
  if (!span) return self_->delegate(leader, std::move(m));
  m.trace = span->context();
  const auto lost =
      std::is_same_v<Request, read> ? raft_errc::not_leader : raft_errc::outcome_unknown;
  const auto client = route::of_current(self_, outcome{m.id, lost});
  const auto relay = self_->spawn(forward_span, client, span, m.patience);
  compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(leader),
                  caf::actor_cast<caf::strong_actor_ptr>(relay), caf::make_message_id(),
                  std::move(m), nullptr);
  return caf::delegated<outcome>{};
}

template <class Request>
caf::result<outcome> request_router::to_leader(Request m) {
  if (is_for_another(m.incarnation)) return outcome{m.id, raft_errc::not_leader};
  m.trace = trace_of(m);
  if (leader_) return self_->delegate(leader_.actor(), std::move(m));
  const auto leader = voter_.leader(now());
  const auto peer = peers_.find(leader);
  if (!peer || m.hops >= max_hops) return outcome{m.id, raft_errc::not_leader, leader};
  TROUPE_EVENT(debug) << "node " << node_.id << " forwards request=" << m.id << " to node "
                      << leader;
  return forward(addressed(std::move(m), leader), peer);
}
template caf::result<outcome> request_router::to_leader(propose m);
template caf::result<outcome> request_router::to_leader(read m);

// If the query is dropped, its route answers `not_leader` and not `outcome_unknown`, because a read
// has no effect.
query request_router::query_of(const read& m) {
  const auto* t = node_.board->tracing();
  return {m.min_applied,
          route::of_current(self_, outcome{m.id, raft_errc::not_leader}),
          m.id,
          m.queries,
          now() + bounded(m.patience),
          m.most,
          t != nullptr ? t->begin("raft.read", trace_of(m)) : nullptr};
}

caf::result<outcome> request_router::read_stale(const read& m) {
  self_->send(machine_, query_of(m));
  return caf::delegated<outcome>{};
}

caf::result<outcome> request_router::read_stale_at_leader(read m) {
  m.mode = read_mode::stale;
  const auto id = voter_.leader(now());
  const auto leader = leader_ || id == node_.id ? peer_actor() : peers_.find(id);
  return leader ? forward(addressed(std::move(m), id), leader) : read_stale(m);
}

// Thesis 6.4. The leader answers an empty read with its read index, and this node answers the
// queries when it has applied as much.
caf::result<outcome> request_router::read_at_follower(const read& m) {
  const auto id = voter_.leader(now());
  const auto leader = peers_.find(id);
  if (!leader) return outcome{m.id, raft_errc::not_leader, id};
  query q = query_of(m);
  const read empty{m.id, {}, read_mode::linearizable, m.hops};
  self_->request(leader, bounded(m.patience), addressed(empty, id))
      .then(
          [this, q](const outcome& o) mutable {
            if (o.code != raft_errc::none) return q.to.deliver(self_, outcome{q.id, o.code});
            q.index = o.index;
            await_entry_(o.index);
            self_->send(machine_, std::move(q));
          },
          [this, q](const caf::error&) {
            q.to.deliver(self_, outcome{q.id, raft_errc::not_leader});
          });
  return caf::delegated<outcome>{};
}

// The reply to a change of the members passes the server's mailbox, behind the leader's `adopt`. So
// the board has the new membership when the caller hears of it.
caf::result<admin_reply> request_router::to_own_leader(const admin_request& m) {
  if (!std::holds_alternative<change_members>(m.command) &&
      !std::holds_alternative<abort_change>(m.command))
    return self_->delegate(leader_.actor(), m);
  const auto to = route::of_current(
      self_, admin_reply{raft_errc::outcome_unknown, {}, {}, "the leader stepped down"});
  self_->request(leader_.actor(), caf::infinite, m)
      .then([this, to](admin_reply& reply) { to.deliver(self_, std::move(reply)); },
            [this, to](caf::error& e) { to.deliver(self_, std::move(e)); });
  return caf::delegated<admin_reply>{};
}

caf::result<admin_reply> request_router::to_node(const admin_request& m, node_id to) {
  const auto peer = peers_.find(to);
  if (!peer || m.hops >= max_hops) return admin_reply{raft_errc::not_leader, to};
  return self_->delegate(peer, addressed(m, to));
}

caf::result<admin_reply> request_router::to_member(const admin_request& m, node_id to) {
  if (members().contains(to)) return to_node(m, to);
  return admin_reply{
      raft_errc::not_allowed, {}, {}, absl::StrCat("node ", to.value, " is no member")};
}

}  // namespace troupe
