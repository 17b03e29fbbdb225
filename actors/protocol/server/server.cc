#include "actors/protocol/server/server.h"

#include "actors/core/election_rules.h"
#include "actors/protocol/messages/addressing.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/server/advice.h"
#include "proto/trace.h"

namespace troupe {
namespace {

core::acceptor nobody(const node_context& node) {
  return {{.id = node.id}, node.config.timing, node.config.mode, instant(), duration()};
}

// A node without a log follows any leader. But a group's name may have been another group's, and
// the founders of a group know its id.
bool is_of_earlier_group(const server::options& o, uint64_t cluster) {
  const auto& policy = *o.node->policy;
  return policy.may_have_predecessor && !o.genesis.empty() &&
         first_batch(o.genesis, policy.identity)->checksum() != cluster;
}

}  // namespace

// -- start ----------------------------------------------------------------------------------------

server::server(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      chance_(options_.seed, node().config.timing),
      voter_(nobody(node())),
      peers_(node().id, finder()),
      candidate_(self, node(), voter_, roster_, peers_, chance_,
                 {[this](const vote& elected) { save_vote_then(elected, [this] { lead(); }); },
                  [this] { arm(); }, [this](log_time t) { clock_.catch_up(t, now()); }}),
      founder_(part(), [this] { refresh_then([this] { settle(); }); }),
      log_repairer_(part(), [this](const log_state& s) { refresh(s), settle(); }),
      state_repairer_(part(), leader_, std::bind_front(&server::install_fetched, this)),
      checker_(part(), options_.machine, [this] { results_.on_equal_states(); }),
      results_(part(), options_.machine),
      suspects_(part(), options_.machine, std::bind_front(&server::on_machine_state, this)),
      guard_(part(), options_.seed),
      whereabouts_(part(), [this](const status& s) { return !leader_ && !guard_.on_status(s); }),
      router_(part(), leader_, options_.machine,
              [this](log_index index) { feed_.await(index), hand_committed_over(); }),
      compactor_(self, node(), voter_, leader_, state_repairer_, options_.machine),
      eraser_(self, node(), compactor_, options_.machine, options_.seed) {
  if (node().policy->sleep) sleep_.emplace(self, node(), voter_, roster_, [this] { arm(); });
  self_->set_down_handler([this](caf::down_msg& m) { on_down(m); });
  self_->link_to(node().store);
  self_->link_to(options_.machine);
  if (node().sink) {
    self_->link_to(node().sink);
    self_->send(node().sink, watch_news{});
  }
  await_store(describe_log{}, [this](const log_state& s) { start(s); });
  watch_state();
}

peer_table::finder server::finder() {
  return [this](node_id id, const std::string& address) {
    return options_.resolve(self_, id, address);
  };
}

// The machine may take any time to begin, while this node votes and follows.
void server::watch_state() {
  self_->request(options_.machine, caf::infinite, watch_machine{})
      .then(
          [this](const machine_state& m) {
            // By now the machine has opened the newest snapshot, if it needs it.
            if (node().sink)
              self_->send(
                  node().sink,
                  watch_snapshots{caf::actor_cast<caf::strong_actor_ptr>(self_),
                                  caf::actor_cast<caf::strong_actor_ptr>(options_.machine)});
            if (m.missing) on_machine_state(m);
          },
          [this](const caf::error& e) { self_->quit(e); });
}

server::~server() {
  node().facts->leader.lease.close();
  if (lifetime::is_exception(self_->fail_state()))
    node().board->fail(raft_errc::storage_failed, to_text(self_->fail_state()));
  node().board->post([](metrics& m) {
    if (m.life != node_life::failed) m.life = node_life::stopping;
  });
  if (leader_) leader_.end(raft_errc::shutting_down);
}

// The server handles no request until the lease that its answers promise is durable.
void server::save_own_lease(duration earlier) {
  const auto lease = node().config.timing.lease();
  await_store(save_lease{lease}, [](const done&) {});
  if (earlier <= lease || voter_.leased_until() <= now()) return;
  TROUPE_EVENT(info) << "node " << node().id << " had a longer election_timeout_max, and waits "
                     << std::chrono::ceil<std::chrono::milliseconds>(earlier).count()
                     << " ms before it helps to elect another leader";
}

void server::start(const log_state& s) {
  core::acceptor::state recovered{node().id, s.saved, s.view(), s.cluster, s.incarnation, s.joined};
  if (s.missing) recovered.promised = s.missing->last;
  recovered.compacted = s.compacted;
  recovered.lease = s.lease;
  voter_ = core::acceptor(recovered, node().config.timing, node().config.mode, now(), chance_());
  save_own_lease(s.lease);
  started_ = true;
  on_disk_news(s.space);  // settle() needs it before the first news can come
  self_->send(node().store, watch_news{});
  roster_ = core::roster(s.memberships);
  tail_ = s.tail;
  clock_ = core::log_clock(s.time);
  guard_.begin(finder());
  whereabouts_.begin(options_.genesis);
  adopt_membership();
  for (const auto& [id, member] : whereabouts_.configured(options_.genesis))
    peers_.hear(id, member.address);
  TROUPE_EVENT(info) << "node " << node().id << " starts in term " << s.saved.leader.in
                     << ", log ends at " << s.tail.last << ", members " << roster_.members();
  node().board->post([&](metrics& m) {
    // The machine may have failed already, and a host restarts only a replica that shows so.
    if (m.life != node_life::failed) m.life = node_life::running;
    m.found = s.tail.last.index;
    m.last = s.tail.last;
  });
  if (const auto saved = options_.committed; saved > voter_.committed()) {
    voter_.on_committed(saved);
    self_->send(options_.machine, apply{saved, feed_.take_until(saved, now()), {}, false});
  }
  learn_founding();
  if (s.missing) {
    know_others();
    settle();
    return log_repairer_.begin(*s.missing);
  }
  if (roster_.members().empty() && !options_.genesis.empty() && !voter_.acknowledged()) {
    peers_.update(whereabouts_.relocated(options_.genesis));
    return founder_.begin(options_.genesis, {});
  }
  const bool resumes = node().config.leader_restore && campaigns_by_itself() &&
                       core::may_resume_leading(voter_, roster_);
  resumes ? lead() : settle();
  if (sleep_ && campaigns_by_itself()) sleep_->await_permission();
}

// Other nodes have what this one lacks. When even the members are lost, the first ones may be
// there.
void server::know_others() {
  if (roster_.members().empty()) peers_.update(whereabouts_.relocated(options_.genesis));
}

// A voter that is an election quorum by itself need not wait for anybody. But with a full disk it
// leaves it to others to lead, if there are any: their log may take the place of its own.
void server::settle() {
  const auto only_me = [this](node_id id) { return id == node().id; };
  const bool alone = node().now->elections() && !guard_.holds_back() &&
                     roster_.members().satisfied(core::quorum_kind::read, only_me);
  if (alone && !leader_ && !voter_.lease_live(now()) && !space_.is_full())
    campaign();
  else
    arm();
}

// -- news from and to the other actors ------------------------------------------------------------

void server::on_disk_news(const core::disk_space& space) {
  space_.on_own_disk(space);
  auto news = told_machine_;
  news.uses_reserve = static_cast<bool>(space.reserve);
  tell_machine(news);
}

void server::on_machine_news(const machine_news& m) {
  if (m.unreadable > machine_news_.unreadable) compactor_.drop_unreadable(m.unreadable);
  machine_news_ = m;
  results_.on_news(m);
  if (leader_) self_->send(leader_.actor(), m);
}

void server::tell_machine(const server_news& news) {
  if (std::exchange(told_machine_, news) != news) self_->send(options_.machine, news);
}

// -- the log --------------------------------------------------------------------------------------

// For use after something else than this node's voter has written to the log.
void server::refresh_then(then next) {
  await_store(describe_log{},
              [this, next = std::move(next)](const log_state& s) { refresh(s), next(); });
}

void server::refresh(const log_state& s) {
  tail_ = s.tail;
  clock_.catch_up(s.time, now());
  voter_.on_log_written(s.view());
  voter_.on_committed(leader_.committed());
  voter_.join_cluster(s.cluster);
  voter_.on_joined(s.joined);
  roster_ = core::roster(s.memberships);
  adopt_membership();
  learn_founding();
}

// Call it when the commit index has grown.
void server::learn_founding() {
  if (!voter_.founding()) on_founding(roster_.founding_up_to(voter_.committed()));
}

// Committed or not. After a restart the node may not know of the commit yet.
core::founding_id server::founding_in_log() const {
  return voter_.founding() ? voter_.founding() : roster_.founding();
}

void server::on_founding(core::founding_id committed) {
  if (!committed) return;
  voter_.on_founding(committed);
  node().board->post([&](metrics& m) { m.founding = committed; });
}

void server::note_membership(const core::accepted_append& written) {
  if (written.truncate_after) roster_.truncate_after(*written.truncate_after);
  for (const auto& b : written.batches) {
    if (b->kind() != batch_kind::membership) continue;
    if (b->first_index() == log_index(1)) voter_.join_cluster(b->checksum());
    // If this fails, the log store refuses the batch, and the node ends.
    if (const auto members = decode_membership(*b->entries().begin()))
      roster_.adopt(b->last(), *members);
  }
  adopt_membership();
}

void server::adopt_membership() {
  if (roster_.at() == members_at_) return;
  members_at_ = roster_.at();
  const auto& members = roster_.members();
  if (!members.empty()) founder_.on_membership();
  whereabouts_.on_membership();
  peers_.update(located_members());
  releases_.on_membership();
  const bool took_part = std::exchange(takes_part_, members.empty() || members.contains(node().id));
  // A log that comes in may contain a removal from long ago, which is committed.
  if (took_part && !takes_part_ && voter_.committed() < members_at_.index)
    warn_of_removal(node(), "");
  voter_.on_named(roster_.names(node().id, voter_.incarnation()));
  prefer();
  arm();  // this node may have become a voter, or may be none any more
}

// The timer lets voters of greater priority campaign first. A node whose machine has no state leads
// only when no other node can.
void server::prefer() {
  const bool stateless = state_repairer_.state_missing();
  const auto& members = roster_.members();
  uint32_t greatest = stateless ? 1 : 0;
  for (const node_id id : members.voters())
    if (members.may_lead(id)) greatest = std::max(greatest, members.nodes().at(id).priority);
  const auto me = members.nodes().find(node().id);
  const bool counts = !stateless && me != members.nodes().end();
  voter_.timer().prefer(counts ? me->second.priority : 0, greatest);
}

// This node's own leader wrote the membership. The log store reports it when the leadership ends.
caf::result<peer_handles> server::on_adopt(const adopt& m) {
  peer_handles all;
  if (!leader_ || m.leader != voter_.saved()) return all;
  const bool was_alone = roster_.members().nodes().size() == 1;
  roster_.adopt(m.at, m.members);
  adopt_membership();
  for (const auto& [id, peer] : peers_.all())
    all.peers.emplace(id, caf::actor_cast<caf::strong_actor_ptr>(peer));
  if (!was_alone) return all;
  // A sole member may resume leading after a restart, so no other node may hold an entry that is
  // not durable here.
  auto promise = self_->make_response_promise<peer_handles>();
  self_->request(node().store, caf::infinite, append{m.leader, {}, {}})
      .then([promise, all](const flushed&) mutable { promise.deliver(all); },
            [promise](caf::error& e) mutable { promise.deliver(std::move(e)); });
  return promise;
}

// -- time -----------------------------------------------------------------------------------------

void server::on_tick(const tick& t) {
  founder_.on_tick(t);
  log_repairer_.on_tick(t);
  state_repairer_.on_tick(t);
  checker_.on_tick(t);
  results_.on_tick(t);
  suspects_.on_tick(t);
  eraser_.on_tick(t);
  if (guard_.on_tick(t, static_cast<bool>(leader_)) || releases_.on_tick(t)) {
    settle();
    if (sleep_ && !known_leader() && campaigns_by_itself()) sleep_->await_permission();
  }
  if (whereabouts_.on_tick(t, static_cast<bool>(leader_))) peers_.update(roster_.members());
  if (!election_.on_tick(self_, t)) return;
  hand_committed_over();  // the leader may be lost
  if (sleep_) sleep_->wake_if_leader_stalls();
  if (campaigns_by_itself() && !voter_.asleep()) campaign_in_time();
  arm();
}

// A request may have been meant for a host of groups that was at this address before.
template <class Request, class Reply>
auto server::for_own_group(caf::result<Reply> (server::*handler)(Request&)) {
  return [this, handler](Request& m) -> caf::result<Reply> {
    if (m.group && m.group != node().policy->group) return no_replica(m);
    if constexpr (requires { m.session; })
      if (voter_.cluster() == 0 && is_of_earlier_group(options_, m.cluster)) return no_replica(m);
    return (this->*handler)(m);
  };
}

// Other nodes know only the server.
caf::result<log_hash> server::on_hash_log(const hash_log& m) {
  if (m.results_after) return results_.on_question(m);
  return self_->delegate(options_.machine, m);
}

caf::result<backup_reply> server::on_backup_request(const backup_request& m) {
  if (m.log_from) return read_log_for_backup(m.log_from);
  if (!node().sink) return make_error(raft_errc::not_allowed);
  return self_->delegate(node().sink, m);
}

// CAF tries the handlers in order, so the frequent ones are first.
server_actor::behavior_type server::behavior() {
  return {
      for_own_group(&server::on_append_request),
      for_own_group(&server::forward<propose>),
      for_own_group(&server::on_read),
      for_own_group(&server::on_vote_request),
      for_own_group(&server::on_snapshot_request),
      for_own_group(&server::on_transfer_request),
      for_own_group(&server::on_admin),
      for_own_group(&server::on_initialize),
      for_own_group(&server::on_status_request),
      for_own_group(&server::on_hash_log),
      for_own_group(&server::on_fetch_request),
      for_own_group(&server::on_backup_request),
      [this](const read_entries& m) -> caf::result<entry_slice> {
        return self_->delegate(options_.machine, m);
      },
      [this](const stage& m) { return on_stage(m); },
      [this](const wake_up& m) { wake_group(m); },
      [this](const configure& m) { return on_configure(m); },
      [this](const adopt& m) { return on_adopt(m); },
      [this](const handing_over& m) { leader_.transfer_to(m.to); },
      [this](const outvoted& m) { on_outvoted(m); },
      [this](const led& m) { on_led(m); },
      [this](const founding_committed& m) { on_founding(m.id); },
      [this](const snapshot_kept& m) { compactor_.on_snapshot_kept(m); },
      [this](const snapshot_news& m) {
        compactor_.on_snapshot_news(m), eraser_.on_snapshot_news(m);
      },
      [this](const disk_news& m) { on_disk_news(m.space); },
      [this](const machine_news& m) { on_machine_news(m); },
      [this](const make_room&) { compactor_.free_space(); },
      [this](const machine_state& m) { suspects_.on_machine_state(), on_machine_state(m); },
      [this](const handler_news& m) { suspects_.on_news(m); },
      [this](const digested& m) { checker_.begin(m); },
      [this](const tick& t) { on_tick(t); },
      [this](standing_query& m) -> caf::result<outcome> {
        return self_->delegate(options_.machine, std::move(m));
      },
  };
}

}  // namespace troupe
