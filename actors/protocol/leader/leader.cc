#include "actors/protocol/leader/leader.h"

#include <functional>

#include "actors/core/timekeeper.h"
#include "actors/protocol/leader/write_spans.h"
#include "actors/protocol/messages/membership_codec.h"
#include "caf/send.hpp"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// Whether the log is as a restore or recovery has left it: a seed, and one entry after it.
bool is_first_after_restore(const leader_options& o) {
  return o.log.purged() && o.tail.last.index == o.log.purged().index.next() &&
         o.members.nodes().size() == 1 && !o.members.founding();
}

}  // namespace

leader::leader(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      protocol_(options_.elected, options_.members, options_.membership_at, options_.tail,
                {timing(), limits().rounds, options_.election}, self->clock().now()),
      log_(options_.log),
      lease_(protocol_, timing(), limits().clock_drift, now()),
      followers_(self, options_.node, {options_.elected, {}, options_.stream}, options_.cluster,
                 {.time_offset = options_.time_offset, .founding = options_.founding.committed}),
      work_(limits().under_way),
      times_(node().board->measured()),
      evaluations_(work_, {std::bind_front(&leader::gather, this),
                           std::bind_front(&leader::await_round, this)}),
      formats_(self, node(), protocol_, [this] { evaluator_.on_readiness_changed(); }),
      clock_(part(), {.must_tell = [this] { tell_time(); },
                      .has_jumped = [this] { on_clock_jumped(); },
                      .may_be_due =
                          [this] {
                            tell_time_if_due();
                            release_unused_permit();
                          },
                      .may_be_right = [this] { on_seal(); }}),
      members_(part(), log_, offers_,
               {.seal_commands =
                    [this] {
                      if (gathering_.has_entries()) seal(batch_kind::commands);
                    },
                .append = std::bind_front(&leader::write_membership, this),
                .tell_time = [this] { tell_time(); },
                .step_down = [this] { handover_.step_down(); },
                .make_way = [this] { handover_.make_way(); },
                .transfer = std::bind_front(&leader::transfer, this),
                .objection_to = [this](node_id id) { return formats_.objection_to(id); }}),
      relief_(part(), evaluations_, members_, [this] { tell_time(); }),
      handover_(part(), members_, relief_,
                {.finish_log =
                     [this] {
                       if (!gathering_.empty()) seal(batch_kind::commands);
                       evaluations_.refuse(raft_errc::busy);
                     },
                 .void_lease =
                     [this] {
                       lease_.on_successor_asked();
                       publish();
                     },
                 .end = std::bind_front(&leader::end, this)}),
      machines_(node(), protocol_, offers_,
                {.write = std::bind_front(&leader::write_entry, this),
                 .on_upgrade_order =
                     [this] {
                       members_.raise_version();
                       formats_.allow_switch();
                     }},
                now()) {
  const auto& host = *node().policy;
  if (host.admission) admission_.emplace(self, host);
  if (host.pulses) pulses_.emplace(node(), protocol_, followers_);
  if (host.sleep)
    sleep_.emplace(
        node(), options_.server.address(), protocol_, followers_, [this] { watch(); }, now());
  begin();
}

leader_part leader::part() {
  return {self_, options_, protocol_, followers_, space_, pulses_, [this] { watch(); }};
}

void leader::begin() {
  TROUPE_EVENT(info) << "node " << node().id << " becomes the leader in term "
                     << options_.elected.leader.in << ", log ends at " << options_.tail.last;
  machines_.on_news(options_.news);
  self_->send(node().store, watch_news{});
  follow(std::exchange(options_.peers, {}));  // a handle that is kept would keep its link open
  // A sole member resumes leading under its old id, so nothing else in the log shows its restart.
  // After a restore, the same entry makes the machine hold its timers. Only the library's machines
  // ask for either, and they all have a format.
  const bool resumes = options_.tail.last.leader == options_.elected.leader;
  const bool begins_hold = node().format != nullptr && is_first_after_restore(options_);
  if (begins_hold || (resumes && node().format != nullptr))
    write_entry(batch_kind::blank, core::outage_entry);
  if (begins_hold && protocol_.members().version() < cluster_version::held_imports) {
    // A member of an older release would run the held timers, so this rise waits for no order.
    members_.raise_version();
  } else if (!members_.write_first_entry() && uncommitted_.empty()) {
    // Entries of earlier leaders are not committed by counting, but by this one (thesis 3.6.2).
    write_entry(batch_kind::blank, {});
  }
  TROUPE_CHECK(!uncommitted_.empty(), "a leadership begins with an entry of its own");
  TROUPE_CHECK(protocol_.members().version() >= cluster_version::oldest_peer,
               "no command is logged in the formats of an older release");
  switch_if_agreed();
  watch();
}

leader::~leader() {
  shared_lease().revoke();
  caf::anon_send(options_.server, led{protocol_.committed(), clock_.known_offset()});
  for (auto& b : uncommitted_)
    for (auto& c : b.claims) c.to.deliver_at_end(outcome{c.id, raft_errc::outcome_unknown});
  for (auto& c : gathering_.drop()) c.to.deliver_at_end(outcome{c.id, why_refused_});
  evaluations_.close(why_refused_);
  for (auto& q : reads_.take_all()) q.to.deliver_at_end(outcome{q.id, why_refused_});
}

void leader::end(raft_errc why) {
  TROUPE_EVENT(info) << "node " << node().id << " steps down as the leader of term "
                     << options_.elected.leader.in << ": " << to_string(why);
  if (why == raft_errc::quorum_lost) why_refused_ = why;
  has_ended_ = true;
  share_lease();
  self_->quit(make_error(why));
}

// -- gather ---------------------------------------------------------------------------------------

caf::result<outcome> leader::on_propose(propose& m) {
  TROUPE_SPAN(debug, "leader.propose", "request=" << m.id << " commands=" << m.commands.size());
  note_work();
  const size_t bytes = m.commands.bytes().size();
  if (!relief_.has_state()) return outcome{m.id, raft_errc::not_leader};
  if (!space_.admit(bytes, m.frees_space)) return outcome{m.id, relief_.why_no_space()};
  if (transfer().is_closed()) return outcome{m.id, raft_errc::busy};
  if (const auto why = refuse_now(bytes); why != raft_errc::none) return outcome{m.id, why};
  if (machines_.is_too_old() && !founders_.is_on()) return outcome{m.id, raft_errc::busy};
  if (m.only_under && m.only_under != options_.elected.leader)
    return outcome{m.id, raft_errc::not_leader, node().id, {}, {}};
  if (gathering_.size() + bytes > batch::max_size && !clock_.is_right())
    return outcome{m.id, raft_errc::busy};
  TROUPE_EVENT(debug) << "gathers " << bytes << " bytes behind " << gathering_.size();
  work_.add(work_bound::cost(bytes));
  auto to = route::of_current(self_, outcome{m.id, raft_errc::outcome_unknown});
  if (evaluator_.must_hold(m)) {
    evaluations_.hold(std::move(m), std::move(to));
    evaluator_.advance();
    return caf::delegated<outcome>{};
  }
  gather(m, std::move(to));
  if (gathering_.size() >= limits().batch.value && clock_.is_right() && ask_to_send())
    seal(batch_kind::commands);
  else
    want_seal();
  return caf::delegated<outcome>{};
}

raft_errc leader::refuse_now(size_t bytes) {
  if (const auto at = now(); !protocol_.active(at)) {
    if (pulses_) pulses_->count_as_signs_of_life(at);
    if (!protocol_.active(at)) return raft_errc::quorum_lost;
  }
  if (bytes > max_command_bytes) return raft_errc::too_large;
  if (!work_.allows(bytes, node().policy->share.memory())) return raft_errc::busy;
  return raft_errc::none;
}

void leader::gather(const propose& m, route to) {
  auto [replacements, decisions] = formats_.filter(m.commands, machines_.version());
  if (!decisions.empty()) gather_own(std::move(decisions));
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

void leader::gather_own(frames commands) {
  work_.add(work_bound::cost(commands.bytes().size()));
  gather_unfiltered({{}, std::move(commands)}, route());
}

// The permit of a busy host is taken before an evaluation, since its replacements cannot wait.
evaluator::events leader::evaluator_events() {
  return {.may_write =
              [this] {
                return relief_.has_state() && !space_.is_full() && !transfer().is_closed() &&
                       !machines_.is_too_old();
              },
          .may_begin = [this] { return gathering_.empty() && clock_.is_right() && ask_to_send(); },
          .gather_own = std::bind_front(&leader::gather_own, this),
          .seal =
              [this] {
                if (!gathering_.empty()) seal(batch_kind::commands);
              },
          .ended =
              [this] {
                want_seal();
                handover_.step();
                evaluator_.advance();
                if (gathering_.empty()) release_unused_permit();
              }};
}

// -- replicate ------------------------------------------------------------------------------------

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
  evaluator_.advance();
  release_unused_permit();
}

void leader::seal(batch_kind kind) {
  note_work();
  const auto at = now();
  const auto& evaluation = evaluations_.running();
  const auto time = evaluation ? clock_.seal(evaluation->time) : clock_.seal(at);
  auto sealed = gathering_.seal(kind, options_.elected.leader, protocol_.last(), time);
  if (kind == batch_kind::commands) offers_.on_commands();
  if (tracing()) write_spans::on_sealed(*tracing(), sealed);
  const auto b = sealed.what;
  evaluations_.on_sealed(*b);
  TROUPE_SPAN(debug, "leader.seal",
              "batch=" << b->first_index() << ".." << b->last() << " request=" << b->request()
                       << " bytes=" << b->size());
  TROUPE_EVENT(debug) << "to the log store and " << followers_.size() << " followers";
  TROUPE_CHECK(uncommitted_.empty() || uncommitted_.back().what->last() == protocol_.last().last,
               "the uncommitted batches are the end of the log");
  protocol_.on_appended(b->tail(), at);
  log_.append(b->leader(), b->last_index());
  times_.on_appended(*b, at);
  notice_.on_batch(at);
  uncommitted_.push_back(std::move(sealed));
  write(b);
}

// Sends the batch to this node's disk and to the followers at the same time (thesis 10.2.1). The
// replicators come first: the other order makes a lone write in one process a fifth slower.
void leader::write(const batch_ptr& b) {
  const bool may_delay_send = admission_ && admission_->has_permit() &&
                              b->kind() == batch_kind::commands &&
                              notice_.batches_follow_within(node().heartbeat_interval()) &&
                              !members_.is_changing() && !transfer();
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

void leader::follow(const std::map<node_id, peer_actor>& peers) {
  followers::backlog b{log_, {}, {protocol_.round(), protocol_.committed()}};
  if (!uncommitted_.empty()) b.log.truncate_after(uncommitted_.front().what->first_index() - 1);
  for (const auto& p : uncommitted_) b.rest.push_back(p.what);
  followers_.follow(members_.directories().known(protocol_.members()), protocol_.members_at(), b,
                    peers);
}

// -- the leader's own entries ---------------------------------------------------------------------

raft_errc leader::why_no_entry() const {
  if (transfer().is_closed()) return raft_errc::busy;
  return space_.may_tell_time() ? raft_errc::none : raft_errc::read_only;
}

// Commands that are gathered come after it. So those of a new cluster have its newest rules.
void leader::write_entry(batch_kind kind, std::string_view entry) {
  auto gathered = std::exchange(gathering_, {});
  gathering_.add_entry(entry);
  seal(kind);
  gathering_ = std::move(gathered);
}

log_id leader::write_membership(const core::membership& next) {
  TROUPE_CHECK(!gathering_.has_entries(), "a membership is the only entry of its batch");
  TROUPE_CHECK(next.version() >= protocol_.members().version(),
               "a leader never lowers the cluster version");
  shared_lease().revoke();  // it rests on the old quorum
  gathering_.add_entry(encode_membership(next));
  seal(batch_kind::membership);
  const auto at = protocol_.last().last;
  protocol_.on_membership(next, at);
  followers_.part(next);
  formats_.on_membership();
  self_->request(options_.server, caf::infinite, adopt{options_.elected, at, next})
      .then(
          [this, at](const peer_handles& all) {
            // This answer belongs to an older membership. The answer for the last one has all
            // peers.
            if (protocol_.members_at() != at) return;
            std::map<node_id, peer_actor> peers;
            for (const auto& [id, peer] : all.peers)
              peers.emplace(id, caf::actor_cast<peer_actor>(peer));
            follow(peers);
            publish();
          },
          [](const caf::error&) { /* this leadership is over */ });
  return at;
}

// Lets the machine know the time, with whatever was proposed by now. A leader that can write
// nothing now does so later.
void leader::tell_time(bool has_jumped) {
  if (why_no_entry() != raft_errc::none) return clock_.watch_due();
  const bool follows_outage = has_jumped || space_.is_short();
  if (has_jumped || gathering_.empty())
    write_entry(batch_kind::blank, follows_outage ? core::outage_entry : std::string_view());
  if (!gathering_.empty()) seal(batch_kind::commands);
  clock_.on_told();
  share_lease();
  space_.on_time_told();
}

void leader::tell_time_if_due() {
  if (!clock_.is_due()) return clock_.watch_due();
  if (evaluator_.has_due_work()) {
    // An evaluation would not tell the machine that writes are refused, and a full disk allows
    // none.
    if (space_.is_short() && !clock_.has_told_due()) tell_time();
    evaluator_.run_due_work();
    clock_.watch_due();
  } else if (ask_to_send()) {
    tell_time();
  }
}

// -- commit ---------------------------------------------------------------------------------------

void leader::on_acked(const acked& m) {
  if (!followers_.current(m.from, m.session)) return;
  const auto at = now();
  on_report(m, at);
  commit(protocol_.on_acked(m.from, m.durable, m.sent, m.round, at, m.lease), at);
  // The board shows the lease. An idle leader hears from each follower once in a heartbeat; a busy
  // one need not post more often. In a busy process, watch() does it.
  const auto heartbeat = node().heartbeat_interval();
  if (m.sent >= published_ + (node().saves_heartbeats() ? heartbeat : heartbeat / 2)) publish();
  // These wait for answers, whether they commit anything or not.
  if (reads_.has_unconfirmed()) confirm_reads();
  if (members_.awaits_followers()) members_.tend();
  if (founders_.on_progress()) on_founder_wait_ended();
  if (transfer()) handover_.step();
  if (sleep_) sleep_->on_acked(m, at);
}

void leader::commit(std::optional<log_index> committed, instant now) {
  if (!committed) return;
  // Whoever sees that this node serves must find the offset.
  if (!clock_.known_offset()) clock_.compare_clocks();
  shared_lease().revoke();  // until the machine has said what is due after this
  node().facts->leader.commit(*committed);
  node().board->post_committed(*committed);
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
  if (admission_) admission_->release(now);
  if (!uncommitted_.empty()) ask_to_send();
  want_seal();
  release_reads();
  members_.tend();
  if (founders_.on_progress()) on_founder_wait_ended();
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

void leader::on_applied(const applied& m) {
  work_.on_applied(m.upto);
  times_.reach(write_stage::applied, m.upto, now());
  // A machine that lacks entries of earlier leaders does not know yet what is due.
  if (m.upto < options_.tail.last.index) return;
  machines_.on_applied(m.version);
  formats_.on_applied(options_.machine);
  switch_if_agreed();
  clock_.on_applied(m);
  if (lease_.on_applied(m.upto)) publish();
  evaluations_.on_applied(m.upto);
  share_lease();
  evaluator_.advance();
}

// A batch keeps its permit until it is committed, since only the holder of a permit gets a
// `wake_up` for the followers that it has left out.
void leader::release_unused_permit() {
  if (!admission_ || !admission_->has_permit() || !uncommitted_.empty()) return;
  const bool is_in_round = reads_.has_unconfirmed() && !reads_.is_round_due();
  if (!is_in_round && !evaluations_.running()) admission_->release(now());
}

leader_actor::behavior_type leader::behavior() {
  return {
      [this](propose& m) { return on_propose(m); },
      [this](const acked& m) { on_acked(m); },
      [this](const applied& m) { on_applied(m); },
      [this](const permit_granted&) {
        admission_->on_granted();
        tell_time_if_due();
        on_seal();
      },
      [this](const read& m) { return on_read(m); },
      [this](const admin_request& m) { return on_admin(m); },
      [this](const forgot& m) { on_forgot(m); },
      [this](const outvoted& m) { handover_.on_outvoted(m); },
      [this](const seal_now&) { on_seal(); },
      [this](const handing_over& m) { handover_.on_elected(m.to); },
      [this](const snapshot_kept& m) { return on_snapshot_kept(m); },
      [this](const machine_state& m) { on_machine_state(m); },
      [this](const machine_news& m) { machines_.on_news(m); },
      [this](const disk_news& m) { on_disk_news(m); },
      [this](const purge_news& m) { relief_.on_purged(m.purged); },
      [this](const wake_up& m) { on_wake_up(m); },
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
