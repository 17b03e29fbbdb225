// The orders of operators, and the memberships that the leader writes.
#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "actors/protocol/leader/leader.h"
#include "actors/protocol/messages/membership_codec.h"
#include "proto/trace.h"

namespace troupe {

caf::result<admin_reply> leader::on_admin(const admin_request& m) {
  note_work();
  note_pulses();
  const admin_reply dropped{raft_errc::outcome_unknown, {}, {}, "the leader stepped down"};
  const admin_answer answer = [to = route::of_current(self_, dropped)](admin_reply reply) {
    to.deliver_in(nullptr, std::move(reply));
  };
  const membership_change::activity activity{!gathering_.empty(), static_cast<bool>(transfer_)};
  const auto* new_version = std::get_if<switch_version>(&m.command);
  if (std::holds_alternative<abort_change>(m.command)) {
    if (change_.on_abort(activity, answer)) start_change();
  } else if (!protocol_.active(now())) {
    answer({raft_errc::quorum_lost});
  } else if (const auto* c = std::get_if<change_members>(&m.command)) {
    if (change_.on_order(*c, activity, now() + m.patience, answer)) start_change();
  } else if (const auto* t = std::get_if<transfer>(&m.command)) {
    if (transfer_.on_order(t->to, static_cast<bool>(change_), now(), m.patience, answer))
      start_transfer();
  } else if (std::holds_alternative<abort_transfer>(m.command)) {
    abort_transfer_for(answer);
  } else if (!new_version && !std::holds_alternative<check_states>(m.command)) {
    answer({raft_errc::none, own_id(), {}, "it is already the leader"});
  } else if (const auto why = why_no_time(); why != raft_errc::none) {
    answer({why, own_id()});
  } else if (new_version) {
    machines_.on_switch_order(new_version->to, now(), answer);
  } else {
    machines_.on_check_order(now(), answer);
  }
  return caf::delegated<admin_reply>{};
}

// During a transfer of the leadership nothing more is written: the successor has the whole log.
void leader::step_change() {
  if (!change_ || transfer_) return;
  const auto next = change_.next_step(now());
  if (!next) return;
  write_membership(*next);
  TROUPE_EVENT(info) << "membership at " << protocol_.members_at() << ": " << *next;
}

void leader::write_membership(const core::membership& wanted) {
  append_membership(core::with_founder(protocol_.members(), wanted, node().clock(now())));
}

void leader::append_membership(core::membership next) {
  next.set_founding(choose_founding());
  if (gathering_.has_entries()) seal(batch_kind::commands);
  // A copy from the time when this node was alone would serve alone, so growth counts as a start.
  if (protocol_.members().nodes().size() == 1 && next.nodes().size() > 1)
    directories_.on_start(protocol_.members(), own_id(), protocol_.last().last);
  gathering_.add_entry(encode_membership(next));
  seal(batch_kind::membership);
  const auto at = protocol_.last().last;
  protocol_.on_membership(next, at);
  followers_.part(next);
  formats_.on_membership();
  directories_.on_membership(next);
  change_.on_written(at);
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
}

void leader::follow(const std::map<node_id, peer_actor>& peers) {
  followers::backlog b{log_, {}, {protocol_.round(), protocol_.committed()}};
  if (!uncommitted_.empty()) b.log.truncate_after(uncommitted_.front().what->first_index() - 1);
  for (const auto& p : uncommitted_) b.rest.push_back(p.what);
  followers_.follow(directories_.known(protocol_.members()), protocol_.members_at(), b, peers);
}

// Called after each commit. Registers new data directories, takes the next step of a change,
// finishes one that an earlier leader began, and leaves when this node is no voter any more.
void leader::tend_members() {
  announce_founding();
  register_incarnations();
  step_change();
  if (transfer_ || change_ || !protocol_.settled()) return;
  if (change_.leave_joint()) {
    start_change();
  } else if (!protocol_.members().is_voter(own_id())) {
    leave();
  } else {
    register_starts();
    if (!space_.is_full() && lacks_founding() && choose_founding())
      append_membership(protocol_.members());
  }
}

// 0 while the leader can choose none yet. A choice is final.
core::founding_id leader::choose_founding() {
  return founding_.choose(protocol_.members(), protocol_.members_at().index);
}

// An id that is not committed may be replaced by another leader's, so no node may rely on it.
void leader::announce_founding() {
  if (committed_founding_ || lacks_founding() || !protocol_.settled()) return;
  committed_founding_ = protocol_.members().founding();
  self_->send(options_.server, founding_committed{committed_founding_});
  announce();
}

void leader::register_incarnations() {
  const bool first = protocol_.members_at() == options_.membership_at;
  if (!directories_.knows_incarnations() || transfer_.is_closed()) return;
  if (!protocol_.settled() && !first) return;
  TROUPE_EVENT(info) << "node " << own_id() << " registers the data directories of node "
                     << absl::StrJoin(directories_.unregistered(), ", node ",
                                      absl::StreamFormatter());
  write_membership(directories_.take_incarnations(protocol_.members()));
}

// A sole member has nobody who could refuse its copy.
void leader::register_starts() {
  if (!directories_.has_news() || protocol_.members().nodes().size() == 1 || space_.is_full())
    return;
  const auto held = [this](node_id id) {
    const auto index = std::min(protocol_.durable(id).index, protocol_.committed());
    return log_id{log_.leader_at(index).value_or(leader_id{}), index};
  };
  if (const auto next = directories_.take_starts(protocol_.members(), held))
    write_membership(*next);
}

}  // namespace troupe
