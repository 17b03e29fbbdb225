// The end of a leadership. The leader transfers it on request (thesis 3.10), when this node was
// removed, or when another one is better off (relief.cc). It gives it up when no quorum answers.
#include "absl/strings/str_cat.h"
#include "actors/leader/leader.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

// -- transfer -------------------------------------------------------------------------------------

caf::result<admin_reply> leader::on_transfer(const admin_request& m, node_id to) {
  if (to == own_id()) return admin_reply{raft_errc::none, to, {}, "it is already the leader"};
  if (handover_)
    return admin_reply{raft_errc::busy, {}, {}, "a leadership transfer is already in progress"};
  if (change_)
    return admin_reply{raft_errc::change_in_progress, {}, {}, "a membership change is in progress"};
  if (to && !protocol_.members().is_voter(to))
    return admin_reply{
        raft_errc::not_allowed, {}, {}, absl::StrCat("node ", to.value, " is no voter")};
  if (replaced_.contains(to)) return refusal_of_replaced(to);
  if (!to) to = protocol_.successor(now());
  if (!to) return admin_reply{raft_errc::not_ready, {}, {}, "no other voter answers"};
  begin_handover({to, now() + m.patience, /*leaving=*/false, who_asks()});
  return caf::delegated<admin_reply>{};
}

caf::result<admin_reply> leader::on_abort_transfer() {
  if (!handover_ || handover_->leaving)
    return admin_reply{raft_errc::not_allowed, {}, {}, "no transfer is in progress"};
  abandon_handover(raft_errc::dropped, "the transfer was aborted");
  return admin_reply{raft_errc::none, own_id(), {}, ""};
}

void leader::begin_handover(handover h) {
  TROUPE_EVENT(info) << "node " << own_id() << " transfers the leadership to node " << h.to;
  handover_ = std::move(h);
  step_handover();
  watch();
}

// While the successor is far behind, writes go on. Then they are refused, for an election timeout
// at most.
void leader::step_handover() {
  auto& h = *handover_;
  if (!h.closed) {
    if (!protocol_.keeps_up(h.to, limits().caught_up_within, now())) return;
    // The successor starts no election before its log names its data directory.
    if (directories_.is_unregistered(h.to)) return;
    h.closed = true;
    h.until = std::min(h.until, now() + timing().election_timeout_max);
    if (!gathering_.empty()) seal(batch_kind::commands);
    refuse_held(raft_errc::busy);
    watch();
  }
  if (!h.asked && protocol_.durable(h.to) == protocol_.last().last) ask_successor();
}

// From here on another leader may be elected at any time, and this one may learn of it late. So the
// lease of this leadership is void for good.
void leader::ask_successor() {
  auto& h = *handover_;
  h.asked = lease_.is_void = true;
  publish();
  self_->send(options_.server, handing_over{h.to});
  const core::transfer_request request{h.to, options_.elected, protocol_.last().last,
                                       options_.cluster};
  const auto again = [this, to = h.to] {
    if (handover_ && handover_->to == to) handover_->asked = false;
  };
  self_->request(followers_.link(h.to), timing().election_timeout_min, request)
      .then(
          [again](const core::transfer_reply& r) {
            if (!r.accepted) again();
          },
          [again](const caf::error&) { again(); });
}

void leader::on_succeeded(node_id successor) {
  if (handover_ && handover_->to == successor)
    handover_->who_asked.deliver(self_, admin_reply{raft_errc::none, successor, {}, ""});
}

void leader::on_outvoted(const outvoted& m) {
  // A peer may claim anything. Only a greater vote, which a node can have saved, ends this
  // leadership.
  if (!core::plausible(m.saved) ||
      !core::exceeds(m.saved, options_.elected, options_.node->config.mode))
    return;
  // The successor's uncommitted vote shows only that it campaigns. If it is elected, it says so
  // itself.
  const bool succeeded = handover_ && m.saved.leader.node == handover_->to;
  if (succeeded && !m.saved.committed) return;
  if (succeeded) on_succeeded(handover_->to);
  TROUPE_EVENT(info) << "node " << own_id() << " has seen a higher vote, for node "
                     << m.saved.leader.node << " in term " << m.saved.leader.in;
  self_->send(options_.server, m);
  end(raft_errc::deposed);
}

void leader::abandon_handover(raft_errc code, std::string why) {
  TROUPE_EVENT(info) << "node " << own_id() << " remains the leader: " << why;
  auto h = std::exchange(handover_, std::nullopt);
  relief_.on_declined(h->to);
  self_->send(options_.server, handing_over{});
  h->who_asked.deliver(self_, admin_reply{code, own_id(), {}, std::move(why)});
  tend_members();  // continues changes that waited meanwhile
}

// -- when this node cannot go on ------------------------------------------------------------------

void leader::leave() {
  if (handover_) {
    handover_->leaving = true;
    return;
  }
  const auto to = protocol_.successor(now());
  if (!to) return end(raft_errc::deposed);
  begin_handover({to, now() + timing().election_timeout_max, /*leaving=*/true, {}});
}

void leader::on_tick(const tick& t) {
  if (notice_.on_tick(self_, t)) tell_commit();
  if (time_.on_tick(self_, t)) tell_time();
  if (time_.gives_up_members(self_, t)) on_seal();
  formats_.on_tick(t);
  const auto due = watch_.deadline();
  if (!watch_.on_tick(self_, t)) return;
  const auto time = now();
  const bool silent = time >= protocol_.deadline(time);
  // After a tick that is late, as on a busy machine, there may be answers that were not read yet.
  if (silent && due < protocol_.deadline(time))
    return watch_.set(self_, time + timing().heartbeat_interval);
  if (silent && !way_back_helps()) return end(raft_errc::quorum_lost);
  if (handover_ && time >= handover_->until) {
    if (handover_->leaving) return end(raft_errc::deposed);
    abandon_handover(raft_errc::not_ready,
                     absl::StrCat("node ", handover_->to.value, " did not take over in time"));
  }
  if (handover_) step_handover();
  give_up_change_in_time();
  if (protocol_.disk_hangs(time) && !handover_) {
    TROUPE_EVENT(warn) << "node " << own_id() << ": the disk does not respond; stepping down";
    leave();
  }
  // Without a successor, this node would win the next election too.
  if (!handover_ && formats_.is_outnumbered(protocol_.members()) && protocol_.successor(time)) {
    TROUPE_EVENT(error) << "node " << own_id() << ": other members run another program";
    leave();
  }
  if (full_) note_disk(options_.node->board->disk_full());
  if (full_) make_room();  // a snapshot may have been under way the last time
  make_way();
  check_address();
  compare_clocks();
  check_if_due();
  if (time_.is_untold()) tell_time();
  watch();
  doze_if_idle();
}

// Sets the alarm for the next deadline.
void leader::watch() {
  const auto time = now();
  // While the disk writes, another voter's may turn out to be far quicker.
  const bool writing = protocol_.durable(own_id()) != protocol_.last().last;
  // The sooner the groups of a host sleep, the more of them can wake in a second.
  const auto idle =
      options_.node->replica.host ? 2 * timing().heartbeat_interval : timing().lease();
  const auto look = options_.node->is_on_busy_host()
                        ? options_.node->shared_moment(time + idle)
                        : time + (writing ? timing().heartbeat_interval : idle);
  auto next = std::min(protocol_.deadline(time), look);
  if (change_) next = std::min(next, change_->until);
  if (handover_) next = std::min({next, handover_->until, time + timing().heartbeat_interval});
  sleep_.state() == core::activity::asleep ? watch_.cancel() : watch_.set(self_, next);
  publish();
}

}  // namespace troupe
