// Changes of the membership (thesis 4.3). One command takes as many steps as it needs; each is
// proposed when the one before is committed. A leader also finishes a change that an earlier one
// began.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/leader/leader.h"
#include "actors/messages/membership_codec.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
// -- what operators ask ---------------------------------------------------------------------------

caf::result<admin_reply> leader::on_admin(const admin_request& m) {
  note_work();
  if (!protocol_.active(now()) && !std::holds_alternative<abort_change>(m.command))
    return admin_reply{raft_errc::quorum_lost, {}, {}, ""};
  if (const auto* c = std::get_if<change_members>(&m.command)) return on_change(m, *c);
  if (const auto* t = std::get_if<transfer>(&m.command)) return on_transfer(m, t->to);
  if (std::holds_alternative<abort_change>(m.command)) return on_abort_change();
  if (std::holds_alternative<abort_transfer>(m.command)) return on_abort_transfer();
  if (std::holds_alternative<switch_version>(m.command) ||
      std::holds_alternative<check_states>(m.command))
    return on_machine_order(m.command);
  return admin_reply{raft_errc::none, own_id(), {}, "it is already the leader"};
}

raft_errc leader::refuse_change(const change_members& c, std::string& why) const {
  const auto& only_if = c.only_if;
  const bool holds =
      only_if.leader.value_or(options_.elected.leader) == options_.elected.leader &&
      (!only_if.last_log || (only_if.last_log == protocol_.last().last && gathering_.empty())) &&
      only_if.membership.value_or(protocol_.members_at()) == protocol_.members_at();
  if (!holds) return raft_errc::precondition_failed;
  if (handover_) return why = "a leadership transfer is in progress", raft_errc::busy;
  // A request that names the joint membership may redirect the change: its author has seen that
  // state.
  const bool redirects = only_if.membership && protocol_.members().joint();
  if (change_ && !redirects) return raft_errc::change_in_progress;
  return raft_errc::none;
}

admin_reply leader::refusal_of_replaced(node_id id) const {
  return {raft_errc::not_allowed,
          own_id(),
          {},
          absl::StrCat("node ", id.value, " came back with another data directory: `remove ",
                       id.value, "`, then add it again")};
}

// A node that came back with another data directory cannot be added or promoted under its old id.
node_id leader::replaced_in(const change_members& c) const {
  using kind = core::member_change::kind;
  for (const auto& change : c.changes)
    if (change.what == kind::add_nodes || change.what == kind::add_voters)
      for (const auto& [id, node] : change.nodes)
        if (replaced_.contains(id)) return id;
  return {};
}

route leader::who_asks() {
  return route::of_current(
      self_, admin_reply{raft_errc::outcome_unknown, {}, {}, "the leader stepped down"});
}

caf::result<admin_reply> leader::on_change(const admin_request& m, const change_members& c) {
  std::string why;
  if (const auto code = refuse_change(c, why); code != raft_errc::none)
    return admin_reply{code, own_id(), protocol_.members_at(), why};
  if (const auto id = replaced_in(c)) return refusal_of_replaced(id);
  auto goal = core::goal_of(protocol_.members(), c.changes, c.retain, options_.node->config.mode);
  if (!goal.ok())
    return admin_reply{raft_errc::invalid, {}, {}, std::string(goal.status().message())};
  begin_change({std::move(*goal), now() + m.patience, who_asks(), {}});
  return caf::delegated<admin_reply>{};
}

caf::result<admin_reply> leader::on_abort_change() {
  if (handover_) return admin_reply{raft_errc::busy, {}, {}, "the leadership is being transferred"};
  if (!change_ && !protocol_.members().joint())
    return admin_reply{raft_errc::not_allowed, {}, {}, "no change is in progress"};
  if (change_ && !protocol_.members().joint() && !protocol_.members_committed() &&
      change_->goal.configs() == protocol_.members().configs())
    return admin_reply{raft_errc::not_allowed, {}, {}, "the change is all but done"};
  begin_change({core::way_back(protocol_.members()), instant::max(), who_asks(), {}});
  return caf::delegated<admin_reply>{};
}

// -- the steps ------------------------------------------------------------------------------------

void leader::begin_change(change c) {
  if (change_) finish_change(raft_errc::dropped, "another change took its place");
  if (!core::reached(protocol_.members(), c.goal))
    TROUPE_EVENT(info) << "node " << own_id() << " changes the membership from "
                       << protocol_.members() << " to " << c.goal;
  if (tracing())
    c.span = tracing()->begin("raft.membership_change", "raft.voters", c.goal.voters().size());
  change_ = std::move(c);
  step_change();
  watch();
}

// During a transfer of the leadership nothing more is written: the successor has the whole log.
void leader::step_change() {
  if (!change_ || handover_) return;
  const auto& members = protocol_.members();
  const auto ready = [this](node_id id) { return can_vote(id); };
  if (const auto next = core::next_step(members, change_->goal, ready)) {
    // Before the last step is committed, only the way back shares a quorum with every possible
    // membership.
    const bool new_quorum = next->joint() && next->configs() != members.configs();
    const bool too_early = new_quorum && !protocol_.settled();
    // If the new quorum did not follow and this leader failed, no node could be elected to lead
    // back.
    const bool leap = new_quorum && !core::can_follow(change_->goal, ready);
    if (too_early || leap || !protocol_.may_propose(*next)) return;
    write_membership(*next);
    TROUPE_EVENT(info) << "membership at " << protocol_.members_at() << ": " << *next;
  } else if (protocol_.settled() && core::reached(members, change_->goal)) {
    finish_change(raft_errc::none, "");
  }
}

void leader::finish_change(raft_errc code, std::string why) {
  auto finished = std::exchange(change_, std::nullopt);
  if (code == raft_errc::none) finish(finished->span);
  finished->who_asked.deliver(self_,
                              admin_reply{code, own_id(), finished->written, std::move(why)});
}

void leader::write_membership(const core::membership& wanted) {
  const auto next = core::with_founder(protocol_.members(), wanted, options_.node->clock(now()));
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
  std::erase_if(replaced_, [&](node_id id) { return !next.contains(id); });
  if (change_) change_->written = at;
  self_->request(options_.server, caf::infinite, adopt{options_.elected, at, next})
      .then(
          [this, at](const peer_handles& all) {
            // This answer belongs to an older membership. The answer for the last one has all
            // peers.
            if (protocol_.members_at() != at) return;
            std::map<node_id, peer_actor> peers;
            for (const auto& [id, peer] : all.peers)
              peers.emplace(id, caf::actor_cast<peer_actor>(peer));
            followers_.follow(known_members(), at, backlog(), peers);
            publish();
          },
          [](const caf::error&) { /* this leadership is over */ });
}

followers::backlog leader::backlog() const {
  followers::backlog b{log_, {}, {protocol_.round(), protocol_.committed()}};
  if (!uncommitted_.empty()) b.log.truncate_after(uncommitted_.front().what->first_index() - 1);
  for (const auto& p : uncommitted_) b.rest.push_back(p.what);
  return b;
}

// Called after each commit. Registers new data directories, takes the next step of a change,
// finishes one that an earlier leader began, and leaves when this node is no voter any more.
void leader::tend_members() {
  register_incarnations();
  step_change();
  if (handover_ || change_ || !protocol_.settled()) return;
  if (protocol_.members().joint()) {
    begin_change({core::way_out(protocol_.members()), instant::max(), {}, {}});
  } else if (!protocol_.members().is_voter(own_id())) {
    leave();
  } else {
    register_starts();
  }
}

void leader::register_incarnations() {
  const bool first = protocol_.members_at() == options_.membership_at;
  if (!directories_.knows_incarnations() || (handover_ && handover_->closed)) return;
  if (!protocol_.settled() && !first) return;
  TROUPE_EVENT(info) << "node " << own_id() << " registers the data directories of node "
                     << absl::StrJoin(directories_.unregistered(), ", node ",
                                      absl::StreamFormatter());
  write_membership(directories_.take_incarnations(protocol_.members()));
}

// In an idle cluster the node needs an entry that it can write.
void leader::note_start(node_id id, const log_id& last) {
  if (directories_.on_start(protocol_.members(), id, last) && protocol_.last().last <= last)
    tell_time();
}

// A sole member has nobody who could refuse its copy.
void leader::register_starts() {
  if (!directories_.has_news() || protocol_.members().nodes().size() == 1 || full_) return;
  const auto held = [this](node_id id) {
    const auto index = std::min(protocol_.durable(id).index, protocol_.committed());
    return log_id{log_.leader_at(index).value_or(leader_id{}), index};
  };
  if (const auto next = directories_.take_starts(protocol_.members(), held))
    write_membership(*next);
}

// The cluster must know a node's data directory before the node votes: otherwise it could come back
// empty and vote again. A present voter need not be caught up.
bool leader::can_vote(node_id id) const {
  const bool votes = protocol_.members().is_voter(id);
  const auto lag = votes ? protocol_.last().last.index.value : limits().caught_up_within;
  return protocol_.keeps_up(id, lag, now()) &&
         (id == own_id() || !directories_.is_unregistered(id));
}

// -- changes that do not come to an end -----------------------------------------------------------

// Names present voters only when the goal lacks a quorum without them.
std::string leader::laggards() const {
  const auto ready = [this](node_id id) { return can_vote(id); };
  const bool quorate = core::can_follow(change_->goal, ready);
  std::string text;
  for (const node_id id : change_->goal.voters()) {
    if (can_vote(id) || (quorate && protocol_.members().is_voter(id))) continue;
    absl::StrAppend(&text, text.empty() ? "the new quorum needs" : ",", " node ", id.value);
    if (!protocol_.answers(id, now()))
      absl::StrAppend(&text, ", which is unreachable");
    else
      absl::StrAppend(&text, ", which is not caught up in time (has ",
                      protocol_.durable(id).index.value, " of ", protocol_.last().last.index.value,
                      ")");
  }
  return text;
}

// The new voters did not catch up in time: the change ends before it began, and nodes that joined
// stay learners. A change that has begun goes on.
void leader::give_up_change_in_time() {
  if (!change_ || now() < change_->until) return;
  const auto& trees = protocol_.members().configs();
  if (std::ranges::find(trees, change_->goal.configs().front()) == trees.end()) {
    finish_change(raft_errc::not_ready, laggards());
    return tend_members();
  }
  change_->until = instant::max();
  change_->who_asked.deliver(self_,
                             admin_reply{raft_errc::outcome_unknown, own_id(), change_->written,
                                         "the change is still in progress"});
}

// A joint membership that was never committed may have lost its new quorum. The old quorum then
// goes on without the new one.
bool leader::way_back_helps() {
  const auto& members = protocol_.members();
  if (!members.joint() || protocol_.members_committed()) return false;
  const auto back = core::way_back(members);
  if (!protocol_.may_propose(back)) return false;
  begin_change({back, instant::max(), {}, {}});
  return true;
}

}  // namespace troupe
