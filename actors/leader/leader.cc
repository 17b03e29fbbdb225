#include "actors/leader/leader.h"

#include "actors/leader/write_spans.h"
#include "actors/messages/membership_codec.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

leader::leader(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      protocol_(options_.elected, options_.members, options_.membership_at, options_.tail,
                {timing(), limits().rounds, options_.election}, self->clock().now()),
      log_(options_.log),
      time_(*options_.node, options_.clock, static_cast<bool>(log_.purged()), self->clock().now()),
      followers_(self, options_.node, {options_.elected, {}, options_.stream}, options_.cluster),
      work_(limits().under_way),
      times_(options_.node->board->measured()),
      machines_{{own_id(), options_.node->versions, timing().lease()},
                options_.node->board->read(&metrics::machine).version},
      state_missing_(options_.state_missing),
      relief_(timing().rpc_timeout(), timing(), options_.node->config.longest_command) {
  TROUPE_EVENT(info) << "node " << own_id() << " becomes the leader in term "
                     << options_.elected.leader.in << ", log ends at " << options_.tail.last;
  for (const auto& [id, incarnation] : options_.voted)
    directories_.on_incarnation(options_.members, id, incarnation);
  directories_.on_incarnation(options_.members, own_id(), options_.incarnation);
  directories_.on_start(options_.members, own_id(), options_.started);
  followers_.follow(known_members(), options_.membership_at, backlog(), options_.peers);
  write_first_entry();
  if (!time_.runs()) {
    time_.await_members(self_, now() + timing().election_timeout_max);
    formats_.await_founders(now() + timing().election_timeout_max);
  }
  machines_.known = machines_.is_new = options_.tail.last.index == log_index(1);
  switch_if_agreed();
  way_.next = now() + timing().rpc_timeout();
  watch();
  tell_host();
}

leader::~leader() {
  caf::anon_send(options_.server, led{protocol_.committed()});
  tell_host(/*ended=*/true);
  for (auto& b : uncommitted_)
    for (auto& c : b.claims) c.to.deliver_at_end(refusal(c.id, raft_errc::outcome_unknown));
  for (auto& c : gathering_.drop()) c.to.deliver_at_end(refusal(c.id, why_refused_));
  for (auto& h : evaluations_.waiting) {
    h.to.deliver_at_end(refusal(h.what.id, why_refused_));
    for (auto& q : h.reads_behind) q.to.deliver_at_end(refusal(q.id, why_refused_));
  }
  for (auto& q : reads_.take_all()) q.to.deliver_at_end(refusal(q.id, why_refused_));
  if (change_)
    change_->who_asked.deliver_at_end(
        admin_reply{raft_errc::outcome_unknown, {}, change_->written, "the leader was deposed"});
  if (handover_)
    handover_->who_asked.deliver_at_end(
        admin_reply{raft_errc::outcome_unknown, {}, {}, "it was deposed"});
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
// again. It also has the addresses of members that were found elsewhere.
void leader::write_first_entry() {
  note_space();
  if (directories_.knows_incarnations()) return tend_members();
  if (options_.moved) return write_membership(options_.members);
  gathering_.add_entry({});
  seal(batch_kind::blank);
}

raft_errc leader::refuse_now(size_t bytes) const {
  if (!protocol_.active(now())) return raft_errc::quorum_lost;
  if (bytes > max_command_bytes) return raft_errc::too_large;
  if (!work_.allows(bytes, options_.node->request_share())) return raft_errc::busy;
  return raft_errc::none;
}

caf::result<outcome> leader::on_propose(const propose& m) {
  TROUPE_SPAN(debug, "leader.propose", "request=" << m.id << " commands=" << m.commands.size());
  note_work();
  const size_t bytes = m.commands.bytes().size();
  if (state_missing_) return refusal(m.id, raft_errc::not_leader);
  if (!has_space_for(m)) return refusal(m.id, raft_errc::read_only);
  if (handover_ && handover_->closed) return refusal(m.id, raft_errc::busy);
  if (const auto why = refuse_now(bytes); why != raft_errc::none) return refusal(m.id, why);
  // No machine could apply a command from before its oldest version.
  if (machines_.version < options_.node->versions.supported.oldest)
    return refusal(m.id, raft_errc::busy);
  if (m.only_under && m.only_under != options_.elected.leader)
    return outcome{m.id, raft_errc::not_leader, own_id(), {}, {}};
  if (gathering_.size() + bytes > batch::max_size && !time_.is_right())
    return refusal(m.id, raft_errc::busy);
  TROUPE_EVENT(debug) << "gathers " << bytes << " bytes behind " << gathering_.size();
  work_.add(work_bound::cost(bytes));
  auto to = route::of_current(self_, refusal(m.id, raft_errc::outcome_unknown));
  if (m.evaluate || evaluations_.frozen || !evaluations_.waiting.empty() ||
      !formats_.is_ready(protocol_.members())) {
    evaluations_.waiting.push_back({m, std::move(to)});
    evaluate_held();
    return caf::delegated<outcome>{};
  }
  gather(m, std::move(to));
  if (gathering_.size() >= limits().batch.value && time_.is_right())
    seal(batch_kind::commands);
  else
    want_seal();
  return caf::delegated<outcome>{};
}

void leader::gather(const propose& m, route to) {
  const bool may_upgrade = options_.node->config.auto_upgrade || machines_.is_new;
  auto replacements = formats_.filter(m.commands, protocol_.members(), may_upgrade);
  if (!replacements) return gather_unfiltered(m, std::move(to));
  work_.remove(m.commands.bytes().size());
  work_.add(replacements->bytes().size());
  auto filtered = m;
  filtered.commands = *std::move(replacements);
  gather_unfiltered(filtered, std::move(to));
}

void leader::on_formats_changed() {
  if (!evaluations_.frozen) end_evaluation();
}

void leader::gather_unfiltered(const propose& m, route to) {
  if (gathering_.size() + m.commands.bytes().size() > batch::max_size) seal(batch_kind::commands);
  if (gathering_.empty()) times_.on_arrived(now());
  gathering_.add(m, std::move(to));
  if (tracing()) write_spans::on_arrived(*tracing(), m, gathering_.newest());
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
  if (round_wanted_) start_round();
  evaluate_held();
}

void leader::seal(batch_kind kind) {
  note_work();
  const auto at = now();
  const auto time = time_of_batch(at);
  auto sealed = gathering_.seal(kind, options_.elected.leader, protocol_.last(), time);
  if (kind == batch_kind::commands) machines_.is_new = false;
  if (!time)
    for (auto& c : sealed.claims) c.older = protocol_.older_member();
  if (tracing()) write_spans::on_sealed(*tracing(), sealed);
  const auto b = sealed.what;
  if (kind == batch_kind::commands || kind == batch_kind::version || !evaluations_.barrier)
    evaluations_.barrier = b->last_index();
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

log_time leader::time_of_batch(instant now) {
  if (evaluations_.frozen) return time_.seal_at(*evaluations_.frozen);
  if (!has_time()) return {};
  return time_.seal(now, agreed_time(now));
}

log_time leader::agreed_time(instant now) {
  return protocol_.agreed_time(now, time_.read_clock(now).time);
}

bool leader::heard_since_resume() const { return protocol_.quorum_heard(now()) >= time_.resumed(); }

// With the first commit a quorum has told its clocks.
void leader::compare_clocks() {
  const auto own = time_.read_clock(now()).shown();
  if (protocol_.committed() && !time_.awaits_state() && heard_since_resume())
    time_.compare(protocol_.shown_time(now(), own), now());
}

// Why the machine cannot be told the time now. It is told even on a full disk, since what expires
// makes room.
raft_errc leader::why_no_time() const {
  if (handover_ && handover_->closed) return raft_errc::busy;
  return full_ && !time_.may_use_reserve() ? raft_errc::read_only : raft_errc::none;
}

bool leader::heard_from_all() const {
  return std::ranges::all_of(protocol_.members().nodes(), [this](const auto& member) {
    return member.first == own_id() || protocol_.last_heard(member.first);
  });
}

// Lets the machine know the time, with whatever was proposed by now. A leader that can write
// nothing now does so later.
void leader::tell_time() {
  if (why_no_time() != raft_errc::none) return time_.on_due(self_, time_.due());
  if (gathering_.empty()) {
    gathering_.add_entry({});
    seal(batch_kind::blank);
  } else {
    seal(batch_kind::commands);
  }
  time_.on_told(protocol_.read_index(), full_);
}

void leader::on_applied(const applied& m) {
  work_.on_applied(m.upto);
  times_.reach(write_stage::applied, m.upto, now());
  // A machine that lacks entries of earlier leaders does not know yet what is due.
  if (m.upto < options_.tail.last.index) return;
  machines_.version = std::max(machines_.version, m.version);
  machines_.known = true;
  switch_if_agreed();
  if (time_.awaits_state()) {
    time_.on_state(m.time, now());
    compare_clocks();
  }
  time_.on_due(self_, m.due);
  if (m.upto >= protocol_.first_own() && !lease_.applied) {
    lease_.applied = true;
    publish();
  }
  evaluations_.applied = m.upto;
  evaluate_held();
}

// Sends the batch to this node's disk and to the followers at the same time (thesis 10.2.1).
void leader::write(const batch_ptr& b) {
  const bool thrifty = options_.node->is_on_busy_host() && b->kind() == batch_kind::commands &&
                       notice_.batches_follow_within(timing().heartbeat_interval) && !change_ &&
                       !handover_;
  followers_.replicate(b, protocol_.committed(), thrifty);
  self_->request(options_.node->store, caf::infinite, append{options_.elected, {}, {b}})
      .then(
          [this, last = b->last()](const flushed&) {
            note_disk(options_.node->board->disk_full());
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
  // Whoever sees that this node serves must find the offset.
  if (!options_.node->board->time_offset()) compare_clocks();
  options_.node->board->post_committed(*committed);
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
  want_seal();
  release_reads();
  tend_members();
  answer_machine_orders();
  if (uncommitted_.empty() && gathering_.empty()) notice_.on_commit(self_, now);
}

// Called before the machine gets them, so that the notice comes before the outcome.
void leader::tell_proposers(const claimed_batch& b) {
  auto next = b.what->first_index();
  for (const auto& c : b.claims) {
    next += c.count;
    if (c.notify)
      c.to.tell(self_,
                troupe::committed{
                    c.id, {options_.elected.leader, next - 1}, options_.node->replica.group});
  }
}

// -- followers ------------------------------------------------------------------------------------

void leader::on_acked(const acked& m) {
  if (!followers_.current(m.from, m.session)) return;
  const auto at = now();
  replaced_.erase(m.from);
  relief_.machine().on_follower(m.from, m.applied);
  relief_.on_follower_disk(m.from, m.disk_full);
  note_space();
  directories_.on_incarnation(protocol_.members(), m.from, m.incarnation);
  protocol_.on_clock(m.from, m.clock, m.sent, at, m.clock_set_by);
  machines_.offers.hear(m.from, m.versions, at);
  switch_if_agreed();
  const auto agreed = agreed_time(at);
  if (time_.learn(agreed)) on_seal();
  if (has_early_time() && !time_.runs() && time_.due()) tell_time();
  formats_.hear(m.from, m.versions.format, [&] { return followers_.link(m.from); });
  if (time_.is_behind(at, agreed)) {
    tell_time();
    reads_.begin_round(protocol_.read_index());
  }
  commit(protocol_.on_acked(m.from, m.durable, m.sent, m.round, at), at);
  const bool is_older = !m.clock;
  if (time_.awaits_members() && (is_older || heard_from_all() || has_early_time())) {
    time_.stop_awaiting();
    on_seal();
  }
  // An idle leader hears from each follower once in a heartbeat; a busy one need not post more
  // often. On a busy host, watch() does it.
  const auto heartbeat = timing().heartbeat_interval;
  const bool watch_posts =
      options_.node->is_on_busy_host() && !options_.node->board->measured().lease_wanted;
  if (m.sent >= lease_.published + (watch_posts ? 3 * heartbeat : heartbeat / 2)) publish();
  if (reads_.has_unconfirmed()) confirm_reads();
  note_start(m.from, m.started);
  if (change_ || directories_.has_news()) tend_members();
  if (handover_) step_handover();
  sleep_.on_answer(m.from, m.asleep, m.sent);
  sleep_if_agreed();
}

void leader::on_forgot(const forgot& m) {
  if (!followers_.current(m.from, m.session)) return;
  protocol_.forget(m.from, m.replaced);
  if (m.replaced) replaced_.insert(m.from);
}

// After a transfer, the lease of an earlier leader may last beyond this one's election. Since every
// leader waits for that, a transfer that was given up does not void this lease as it does for
// reads.
std::optional<leader_lease> leader::shown_lease() const {
  if (!lease_.applied || (handover_ && handover_->closed) || !heard_since_resume())
    return std::nullopt;
  const auto before = options_.tail.last.leader.node;
  const bool was_alone = options_.members.nodes().size() == 1 && (!before || before == own_id());
  const auto earlier_lease =
      std::chrono::duration_cast<duration>(timing().lease() * limits().clock_drift);
  return leader_lease{options_.elected.leader, protocol_.first_own().value,
                      lease_.began + (was_alone ? duration() : earlier_lease),
                      protocol_.lease_end(limits().clock_drift)};
}

// Updates the board (observed.h). The server clears this part when the leadership is over.
void leader::publish() {
  lease_.published = now();
  const auto acked = protocol_.quorum_heard(lease_.published);
  const auto peers = followers_.actors();
  const auto lease = shown_lease();
  options_.node->board->post([&](metrics& m) {
    if (m.vote != options_.elected) return;
    m.lease = lease;
    if (m.asleep) m.woke_at = lease_.published;
    m.asleep = sleep_.state() == core::activity::asleep;
    m.quorum_acked = acked;
    std::erase_if(m.replication, [&](const auto& p) { return !peers.contains(p.first); });
    for (const auto& [id, actor] : peers) m.replication[id].heard = protocol_.last_heard(id);
  });
}

leader_actor::behavior_type leader::behavior() {
  return {
      [this](const propose& m) { return on_propose(m); },
      [this](const acked& m) { on_acked(m); },
      [this](const applied& m) { on_applied(m); },
      [this](const read& m) { return on_read(m); },
      [this](const admin_request& m) { return on_admin(m); },
      [this](const forgot& m) { on_forgot(m); },
      [this](const outvoted& m) { on_outvoted(m); },
      [this](const seal_now&) { on_seal(); },
      [this](const handing_over& m) { on_succeeded(m.to); },
      [this](const machine_state& m) { on_machine_state(m); },
      [this](const wake_up& m) { on_wake_up(m); },
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
