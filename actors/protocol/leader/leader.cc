#include "actors/protocol/leader/leader.h"

#include <functional>

#include "actors/protocol/leader/write_spans.h"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {

leader::leader(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      protocol_(options_.elected, options_.members, options_.membership_at, options_.tail,
                {timing(), limits().rounds, options_.election}, self->clock().now()),
      log_(options_.log),
      time_(protocol_,
            {options_.clock, options_.time_offset, static_cast<bool>(log_.purged()),
             node().format != nullptr},
            read_clock(now())),
      lease_(protocol_, timing(), limits().clock_drift, now()),
      followers_(self, options_.node, {options_.elected, {}, options_.stream}, options_.cluster),
      work_(limits().under_way),
      times_(node().board->measured()),
      evaluations_(work_, {std::bind_front(&leader::gather, this),
                           std::bind_front(&leader::await_round, this)}),
      formats_(self, node(), protocol_,
               [this] {
                 if (!evaluations_.running()) end_evaluation();
               }),
      machines_(node(), protocol_, std::bind_front(&leader::write_entry, this), now()),
      sleep_(
          node(), options_.server.address(), protocol_, followers_, [this] { watch(); }, now()),
      relief_(timing().rpc_timeout(), timing(), node().config.longest_command),
      state_(options_.state) {
  TROUPE_EVENT(info) << "node " << own_id() << " becomes the leader in term "
                     << options_.elected.leader.in << ", log ends at " << options_.tail.last;
  for (const auto& [id, incarnation] : options_.voted)
    directories_.on_incarnation(options_.members, id, incarnation);
  directories_.on_incarnation(options_.members, own_id(), options_.incarnation);
  directories_.on_start(options_.members, own_id(), options_.started);
  machines_.on_news(options_.news);
  self_->send(node().store, watch_news{});
  announce();
  follow(std::exchange(options_.peers, {}));  // a handle that is kept would keep its link open
  write_first_entry();
  if (!time_.runs()) await_members();
  switch_if_agreed();
  watch();
}

leader::~leader() {
  caf::anon_send(options_.server, led{protocol_.committed(), time_.known_offset()});
  for (auto& b : uncommitted_)
    for (auto& c : b.claims) c.to.deliver_at_end(outcome{c.id, raft_errc::outcome_unknown});
  for (auto& c : gathering_.drop()) c.to.deliver_at_end(outcome{c.id, why_refused_});
  evaluations_.close(why_refused_);
  for (auto& q : reads_.take_all()) q.to.deliver_at_end(outcome{q.id, why_refused_});
}

void leader::end(raft_errc why) {
  TROUPE_EVENT(info) << "node " << own_id() << " steps down as the leader of term "
                     << options_.elected.leader.in << ": " << to_string(why);
  if (why == raft_errc::quorum_lost) why_refused_ = why;
  self_->quit(make_error(why));
}

// -- writes ---------------------------------------------------------------------------------------

// Entries of an older leader are not committed by counting; this entry commits everything before it
// (thesis 3.6.2). It names the data directories of the nodes that voted, if the cluster does not
// know them. So before anything else is committed, none of these nodes can come back empty and vote
// again. It also has the addresses of members that were found elsewhere, and the founding id.
void leader::write_first_entry() {
  if (directories_.knows_incarnations()) return tend_members();
  if (options_.moved) return write_membership(options_.members);
  if (lacks_founding() && choose_founding()) return append_membership(options_.members);
  write_entry(batch_kind::blank, {});
}

// Commands that are gathered come after it. So those of a new cluster have its newest rules.
void leader::write_entry(batch_kind kind, std::string_view entry) {
  auto gathered = std::exchange(gathering_, {});
  gathering_.add_entry(entry);
  seal(kind);
  gathering_ = std::move(gathered);
}

raft_errc leader::refuse_now(size_t bytes) {
  if (const auto at = now(); !protocol_.active(at)) {
    note_pulses();
    if (!protocol_.active(at)) return raft_errc::quorum_lost;
  }
  if (bytes > max_command_bytes) return raft_errc::too_large;
  if (!work_.allows(bytes, node().policy->memory_share())) return raft_errc::busy;
  return raft_errc::none;
}

caf::result<outcome> leader::on_propose(const propose& m) {
  TROUPE_SPAN(debug, "leader.propose", "request=" << m.id << " commands=" << m.commands.size());
  note_work();
  const size_t bytes = m.commands.bytes().size();
  if (state_.missing) return outcome{m.id, raft_errc::not_leader};
  if (!space_.admit(bytes, m.frees_space)) return outcome{m.id, why_no_space()};
  if (transfer_.is_closed()) return outcome{m.id, raft_errc::busy};
  if (const auto why = refuse_now(bytes); why != raft_errc::none) return outcome{m.id, why};
  if (machines_.is_too_old()) return outcome{m.id, raft_errc::busy};
  if (m.only_under && m.only_under != options_.elected.leader)
    return outcome{m.id, raft_errc::not_leader, own_id(), {}, {}};
  if (gathering_.size() + bytes > batch::max_size && !time_.is_right())
    return outcome{m.id, raft_errc::busy};
  TROUPE_EVENT(debug) << "gathers " << bytes << " bytes behind " << gathering_.size();
  work_.add(work_bound::cost(bytes));
  auto to = route::of_current(self_, outcome{m.id, raft_errc::outcome_unknown});
  if (m.evaluate || evaluations_.running() || !evaluations_.empty() || !formats_.is_ready()) {
    evaluations_.hold(m, std::move(to));
    evaluate_held();
    return caf::delegated<outcome>{};
  }
  gather(m, std::move(to));
  if (gathering_.size() >= limits().batch.value && time_.is_right() && take_turn())
    seal(batch_kind::commands);
  else
    want_seal();
  return caf::delegated<outcome>{};
}

void leader::gather(const propose& m, route to) {
  const bool may_upgrade = node().config.auto_upgrade || machines_.is_new();
  auto [replacements, decisions] = formats_.filter(m.commands, may_upgrade, machines_.version());
  if (!decisions.empty()) {
    work_.add(work_bound::cost(decisions.bytes().size()));
    gather_unfiltered({{}, std::move(decisions)}, route());
  }
  if (!replacements) return gather_unfiltered(m, std::move(to));
  if (replacements->bytes().size() > max_command_bytes) {
    work_.remove(work_bound::cost(m.commands.bytes().size()));
    return to.deliver(self_, outcome{m.id, raft_errc::too_large});
  }
  work_.resize(m.commands.bytes().size(), replacements->bytes().size());
  auto filtered = m;
  filtered.commands = *std::move(replacements);
  gather_unfiltered(filtered, std::move(to));
}

void leader::gather_unfiltered(const propose& m, route to) {
  if (gathering_.size() + m.commands.bytes().size() > batch::max_size) seal(batch_kind::commands);
  if (gathering_.empty()) times_.on_arrived(now());
  gathering_.add(m, std::move(to));
  if (tracing()) write_spans::on_arrived(*tracing(), m, gathering_.newest());
}

void leader::evaluate_held() {
  if (!evaluations_.may_begin() || !formats_.is_ready()) return;
  if (!gathering_.empty() || !time_.is_right()) return;
  const machine::moment at{time_.read(read_clock(now())), time_.offset()};
  const auto commands =
      std::make_shared<frames>(evaluations_.begin({at.time, now()}, limits().batch));
  const auto result = std::make_shared<std::optional<frames>>();
  const auto evaluate = [=](machine& m) { *result = replacements_of(m, at, *commands); };
  self_->request(options_.machine, caf::infinite, visit{evaluate})
      .then(
          [this, result, version = machines_.version()](const done&) {
            if (!*result) {
              evaluations_.refuse_evaluated(raft_errc::invalid);
            } else if (version == machines_.version()) {
              evaluations_.replace(**result);
              if (!gathering_.empty()) seal(batch_kind::commands);
            }
            end_evaluation();
          },
          [this](const caf::error&) {
            evaluations_.refuse(raft_errc::busy);
            end_evaluation();
          });
}

void leader::end_evaluation() {
  evaluations_.end();
  if (!formats_.is_ready()) return;
  evaluations_.release_plain();
  want_seal();
  evaluate_held();
}

// All proposals that are in the mailbox now become one batch: the message to itself comes after
// them.
void leader::want_seal() {
  if (seal_wanted_ || gathering_.empty() || !may_seal()) return;
  if (self_->mailbox().empty()) return seal(batch_kind::commands);
  seal_wanted_ = true;
  self_->send(self_, seal_now{});
}

void leader::on_seal() {
  seal_wanted_ = false;
  if (!gathering_.empty() && may_seal()) seal(batch_kind::commands);
  if (reads_.is_round_due()) start_round();
  evaluate_held();
  release_unused_turn();
}

void leader::on_turn_granted() {
  turn_.on_granted();
  tell_time_if_due();
  on_seal();
}

// A batch keeps its turn until it is committed, since only a running turn gets a `wake_up` for the
// followers that it has left out.
void leader::release_unused_turn() {
  const bool is_in_round = reads_.has_unconfirmed() && !reads_.is_round_due();
  if (turn_.is_held() && uncommitted_.empty() && !is_in_round) turn_.release(now());
}

void leader::seal(batch_kind kind) {
  note_work();
  const auto at = now();
  const auto& evaluation = evaluations_.running();
  const auto time = evaluation ? time_.seal_at(evaluation->time) : time_.seal(read_clock(at));
  auto sealed = gathering_.seal(kind, options_.elected.leader, protocol_.last(), time);
  if (kind == batch_kind::commands) machines_.on_commands();
  if (!time)
    for (auto& c : sealed.claims) c.older = protocol_.older_member();
  if (tracing()) write_spans::on_sealed(*tracing(), sealed);
  const auto b = sealed.what;
  evaluations_.on_sealed(*b);
  TROUPE_SPAN(debug, "leader.seal",
              "batch=" << b->first_index() << ".." << b->last() << " request=" << b->request()
                       << " bytes=" << b->size());
  TROUPE_EVENT(debug) << "to the log store and " << followers_.size() << " followers";
  protocol_.on_appended(b->tail(), at);
  log_.append(b->leader(), b->last_index());
  times_.on_appended(*b, at);
  notice_.on_batch(at);
  uncommitted_.push_back(std::move(sealed));
  write(b);
}

void leader::on_applied(const applied& m) {
  work_.on_applied(m.upto);
  times_.reach(write_stage::applied, m.upto, now());
  // A machine that lacks entries of earlier leaders does not know yet what is due.
  if (m.upto < options_.tail.last.index) return;
  machines_.on_applied(m.version);
  formats_.on_applied(options_.machine);
  switch_if_agreed();
  if (time_.awaits_state()) {
    time_.on_state(m.time, now());
    compare_clocks();
  }
  time_.on_due(m.due);
  watch_due();
  if (lease_.on_applied(m.upto)) publish();
  evaluations_.on_applied(m.upto);
  evaluate_held();
}

// Sends the batch to this node's disk and to the followers at the same time (thesis 10.2.1). The
// replicators come first: the other order makes a lone write in one process a fifth slower.
void leader::write(const batch_ptr& b) {
  const bool may_delay_send = turn_.is_held() && b->kind() == batch_kind::commands &&
                              notice_.batches_follow_within(node().heartbeat_interval()) &&
                              !change_ && !transfer_;
  followers_.replicate(b, protocol_.committed(), may_delay_send);
  self_->request(node().store, caf::infinite, append{options_.elected, {}, {b}})
      .then(
          [this, last = b->last()](const flushed&) {
            const auto at = now();
            times_.reach(write_stage::durable, last.index, at);
            work_.on_flushed(last.index);
            commit(protocol_.on_flushed(last, at), at);
          },
          [this](const caf::error& e) {
            const auto code = code_of(e, raft_errc::storage_failed);
            end(code == raft_errc::fenced ? raft_errc::deposed : code);
          });
}

void leader::commit(std::optional<log_index> committed, instant now) {
  if (!committed) return;
  publish_commit(*committed);
  followers_.on_commit(protocol_);
  times_.reach(write_stage::committed, *committed, now);
  apply m{*committed, {}, {}, /*report=*/true};
  while (!uncommitted_.empty() && uncommitted_.front().what->last_index() <= *committed) {
    auto& b = uncommitted_.front();
    size_t bytes = 0;
    for (const auto& c : b.claims) bytes += work_bound::cost(c.bytes);
    if (tracing()) write_spans::on_committed(b);
    tell_proposers(b);
    work_.on_committed(b.what->last_index(), bytes);
    m.batches.push_back(std::move(b.what));
    m.claims.push_back(std::move(b.claims));
    uncommitted_.pop_front();
  }
  self_->send(options_.machine, std::move(m));
  turn_.release(now);
  if (!uncommitted_.empty()) take_turn();
  want_seal();
  release_reads();
  tend_members();
  machines_.on_commit();
  if (uncommitted_.empty() && gathering_.empty()) notice_.on_commit(self_, now);
}

// Called before the machine gets them, so that the notice comes before the outcome.
void leader::tell_proposers(const claimed_batch& b) {
  auto next = b.what->first_index();
  for (const auto& c : b.claims) {
    next += c.count;
    if (c.notify)
      c.to.tell(self_,
                troupe::committed{c.id, {options_.elected.leader, next - 1}, node().policy->group});
  }
}

// -- followers ------------------------------------------------------------------------------------

void leader::on_acked(const acked& m) {
  if (!followers_.current(m.from, m.session)) return;
  const auto at = now();
  on_report(m, at);
  commit(protocol_.on_acked(m.from, m.durable, m.sent, m.round, at, m.lease), at);
  resume_waiting(m, at);
}

// Continues what waits for the answers of followers, whether they commit anything or not.
void leader::resume_waiting(const acked& m, instant at) {
  // The board shows the lease. An idle leader hears from each follower once in a heartbeat; a busy
  // one need not post more often. In a busy process, watch() does it.
  const auto heartbeat = node().heartbeat_interval();
  if (m.sent >= published_ + (node().saves_heartbeats() ? heartbeat : heartbeat / 2)) publish();
  if (reads_.has_unconfirmed()) confirm_reads();
  if (change_ || directories_.has_news() || lacks_founding()) tend_members();
  if (transfer_) step_transfer();
  sleep_.on_acked(m, at);
}

void leader::on_forgot(const forgot& m) {
  if (!followers_.current(m.from, m.session)) return;
  protocol_.forget(m.from, m.replaced);
  if (m.replaced) directories_.set_replaced(m.from, true);
}

// The log keeps what the followers lack that have answered recently.
purge_log leader::on_snapshot_kept(const snapshot_kept& m) const {
  std::vector<log_index> needed;
  const auto recently = now() - 10 * timing().election_timeout_max - node().policy->stall_timeout();
  for (const auto& [id, replicator] : followers_.actors())
    if (protocol_.last_heard(id) >= recently) needed.push_back(protocol_.durable(id).index);
  return {core::purge_point(node().compaction(), m.last, m.before, m.since, needed)};
}

void leader::publish_commit(log_index committed) {
  // Whoever sees that this node serves must find the offset.
  if (!time_.known_offset()) compare_clocks();
  node().facts->leader.commit(committed);
  node().board->post_committed(committed);
}

// Updates the board (observed.h). The server clears this part when the leadership is over.
void leader::publish() {
  published_ = now();
  const auto acked = protocol_.quorum_heard(published_);
  const auto peers = followers_.actors();
  std::optional<leader_lease> lease;
  if (const auto shown = lease_.shown(published_, time_.resumed(), transfer_.is_closed()))
    lease = {options_.elected.leader, protocol_.first_own().value, shown->from, shown->until};
  node().board->post([&](metrics& m) {
    if (m.vote != options_.elected) return;
    m.lease = lease;
    if (m.asleep) m.woke_at = published_;
    m.asleep = sleep_.is_asleep();
    m.short_of_space = node().board->measured().short_of_space = space_.is_short();
    m.quorum_acked = acked;
    m.stall_timeout = node().policy->stall_timeout();
    std::erase_if(m.replication, [&](const auto& p) { return !peers.contains(p.first); });
    for (const auto& [id, actor] : peers) m.replication[id].heard = protocol_.last_heard(id);
  });
}

leader_actor::behavior_type leader::behavior() {
  return {
      [this](const propose& m) { return on_propose(m); },
      [this](const acked& m) { on_acked(m); },
      [this](const applied& m) { on_applied(m); },
      [this](const turn_granted&) { on_turn_granted(); },
      [this](const read& m) { return on_read(m); },
      [this](const admin_request& m) { return on_admin(m); },
      [this](const forgot& m) { on_forgot(m); },
      [this](const outvoted& m) { on_outvoted(m); },
      [this](const seal_now&) { on_seal(); },
      [this](const handing_over& m) { transfer_.on_elected(m.to); },
      [this](const snapshot_kept& m) { return on_snapshot_kept(m); },
      [this](const machine_state& m) { on_machine_state(m); },
      [this](const machine_news& m) { machines_.on_news(m); },
      [this](const disk_news& m) { on_disk_news(m); },
      [this](const purge_news& m) { purged_ = std::max(purged_, m.purged); },
      [this](const wake_up& m) { on_wake_up(m); },
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
