// The server's handlers for clients, operators and other nodes.
#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/protocol/board/health.h"
#include "actors/protocol/board/status.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/server/server.h"

namespace troupe {

// -- clients --------------------------------------------------------------------------------------

template <class Request>
caf::result<outcome> server::forward(Request& m) {
  if (sleep_) sleep_->on_client_request();
  // A leader whose machine has no state cannot serve, and looks for another leader.
  if (leader_ && state_repairer_.state_missing()) return outcome{m.id, raft_errc::not_leader};
  return router_.to_leader(std::move(m));
}
template caf::result<outcome> server::forward(propose& m);

caf::result<outcome> server::on_read(read& m) {
  // The leader's answer is as good as this node's own, which would never come.
  if (suspects_.hangs()) return forward(m);
  if (m.mode == read_mode::stale) return router_.read_stale(m);
  if (m.min_applied) return router_.read_stale_at_leader(m);
  if (m.mode != read_mode::follower || leader_) return forward(m);
  if (sleep_) sleep_->on_client_request();
  return router_.read_at_follower(m);
}

// -- other nodes ----------------------------------------------------------------------------------

caf::result<fetch_reply> server::on_fetch_request(const fetch_request& m) {
  if (m.cluster == 0 || m.cluster != voter_.cluster() || voter_.is_foreign(m.founding))
    return make_error(raft_errc::not_allowed);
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

caf::result<backup_reply> server::read_log_for_backup(log_index from) {
  const auto to = route::of_current(self_, raft_errc::purged);
  self_->request(node().store, caf::infinite, read_log{from, log_repairer::piece})
      .then(
          [this, to](const log_slice& s) {
            backup_reply reply;
            for (const auto& b : s.batches) reply.bytes += b->bytes();
            to.deliver(self_, std::move(reply));
          },
          [](const caf::error&) { /* the route answers */ });
  return caf::delegated<backup_reply>{};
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
  tell_machine({follows, roster_.members().nodes().size() > 1, told_machine_.uses_reserve});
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
    m.asleep = sleep_ && sleep_->is_asleep();
    m.short_of_space = news_.use_reserve;
    node().board->measured().short_of_space = false;
    m.quorum_acked.reset();
    m.lease.reset();
    m.replication.clear();
  });
}

caf::result<status> server::on_status_request(const status_request& m) {
  if (m.suspect && m.cluster == voter_.cluster()) {
    suspects_.on_warning(*m.suspect);
    self_->send(options_.machine, handler_news{*m.suspect});
  }
  if (m.of && m.of != node().id) {
    const auto peer = peers_.find(m.of);
    if (!peer) return make_error(raft_errc::invalid);
    return self_->delegate(peer, status_request{});
  }
  publish();  // a leader's lease may have ended since
  auto s = status_of(*node().board, now(), node().config.timing);
  if (node().policy->share.is_disk_full()) {
    s.disk.full = true;
    if (leader_ && s.obstacle.empty()) s.obstacle = no_space_for_writes;
  }
  if (node().format) s.machine.description = node().format->description();
  s.incarnation = voter_.incarnation();
  s.run = guard_.run();
  s.is_relocated = whereabouts_.is_relocated();
  s.client_address = node().config.client_address;
  return s;
}

// -- operators ------------------------------------------------------------------------------------

caf::result<done> server::on_initialize(const initialize& m) {
  if (!m.members.check(node().config.mode).ok() || !m.members.contains(node().id))
    return make_error(raft_errc::invalid);
  if (first_batch(m.members, node().policy->identity)->checksum() == voter_.cluster())
    return done{};
  if (voter_.acknowledged() || voter_.saved().leader) return make_error(raft_errc::not_allowed);
  peers_.update(m.members);
  founder_.begin(m.members, route::of_current(self_, make_error(raft_errc::outcome_unknown)));
  return caf::delegated<done>{};
}

void server::wake_group(const wake_up& m) {
  if (!sleep_) return;
  if (leader_) self_->send(leader_.actor(), m);
  sleep_->allow_campaign();
}

done server::on_configure(const configure& m) {
  node().now->change(m);
  if (leader_)
    wake_group();
  else if (sleep_)
    sleep_->on_client_request();
  if (m.compaction) self_->send(options_.machine, m);  // a snapshot may be due now
  if (m.compaction) eraser_.schedule();
  arm();
  return {};
}

caf::result<admin_reply> server::on_admin(const admin_request& m) {
  if (router_.is_for_another(m.incarnation)) return admin_reply{raft_errc::not_leader, {}, {}, ""};
  if (std::holds_alternative<host_command>(m.command))
    return admin_reply{
        raft_errc::not_allowed, {}, {}, "this is a single node, and no host of groups"};
  if (sleep_) sleep_->on_client_request();
  if (const auto* e = std::get_if<elect>(&m.command)) return on_elect(m, e->who);
  if (const auto* s = std::get_if<snapshot_now>(&m.command)) {
    if (s->who != node().id) return router_.to_member(m, s->who);
    return s->erases ? eraser_.on_order(m.patience) : compactor_.on_snapshot_order(m.patience);
  }
  if (const auto* p = std::get_if<purge_now>(&m.command))
    return p->who == node().id ? compactor_.on_purge_order(p->upto) : router_.to_member(m, p->who);
  if (const auto* r = std::get_if<rebuild>(&m.command))
    return r->who == node().id ? state_repairer_.on_rebuild_order() : router_.to_member(m, r->who);
  return leader_ ? router_.to_own_leader(m) : router_.to_node(m, known_leader());
}

caf::result<admin_reply> server::on_elect(const admin_request& m, node_id who) {
  const auto refuse = [](node_id leader, std::string why) {
    return admin_reply{raft_errc::not_allowed, leader, {}, std::move(why)};
  };
  if (!roster_.members().is_voter(who)) return refuse({}, "only a voter can be a candidate");
  if (!roster_.members().may_lead(who)) return refuse({}, "that node never campaigns");
  if (who != node().id) return router_.to_node(m, who);
  if (leader_) return admin_reply{{}, node().id, {}, "it is already the leader"};
  if (sleep_ && !known_leader()) sleep_->allow_campaign();
  // The leader's lease binds this node's own vote too: a lease read could be stale otherwise.
  if (voter_.lease_live(now()))
    return refuse(known_leader(),
                  absl::StrCat("another node leads; `ctl transfer ", who.value, "`"));
  if (guard_.holds_back()) return refuse({}, "it has just started at a new address; try again");
  if (releases_.holds_back()) return refuse({}, "no quorum has told its release yet; try again");
  if (!may_campaign())
    return refuse({},
                  voter_.lacks_entries()
                      ? "its log lacks entries since it was corrupt; other nodes send them first"
                      : "the cluster does not know this node's data directory");
  campaign();
  return admin_reply{};
}

}  // namespace troupe
