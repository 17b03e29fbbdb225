#include "actors/protocol/leader/membership_change.h"

#include <algorithm>
#include <utility>

#include "proto/trace.h"

namespace troupe {

membership_change::~membership_change() {
  if (change_)
    change_->answer({raft_errc::outcome_unknown, {}, change_->written, "the leader was deposed"});
}

std::optional<admin_reply> membership_change::refusal(const change_members& order,
                                                      activity leader) const {
  const auto refuse = [this](raft_errc code, const char* why = "") {
    return admin_reply{code, node_.id, protocol_.members_at(), why};
  };
  const auto& [elected, last_log, membership] = order.only_if;
  if ((elected && elected != protocol_.elected().leader) ||
      (last_log && (last_log != protocol_.last().last || leader.has_unsealed_commands)) ||
      (membership && membership != protocol_.members_at()))
    return refuse(raft_errc::precondition_failed);
  if (leader.is_transferring)
    return refuse(raft_errc::busy, "a leadership transfer is in progress");
  // An order that names the joint membership may redirect the change: its author has seen it.
  const bool redirects = membership && protocol_.members().joint();
  if (change_ && !redirects) return refuse(raft_errc::change_in_progress);
  using kind = core::member_change::kind;
  for (const auto& step : order.changes)
    if (step.what == kind::add_nodes || step.what == kind::add_voters)
      for (const auto& [id, node] : step.nodes)
        if (directories_.is_replaced(id)) return refusal_of_replaced(node_.id, id);
  return std::nullopt;
}

// New voters catch up before they vote.
std::string membership_change::obstacle_to_settings(const core::membership& goal,
                                                    instant now) const {
  const auto& members = protocol_.members();
  const auto voters = goal.voters();
  const auto may_lead = [&](node_id id) { return goal.may_lead(id); };
  const auto can_lead = [&](node_id id) {
    return may_lead(id) && (!members.is_voter(id) || protocol_.is_alive(id, now));
  };
  return std::ranges::all_of(voters, may_lead) || std::ranges::any_of(voters, can_lead)
             ? ""
             : "none of the voters that would still campaign answers";
}

// Whether another member that still has its data directory would leave.
bool membership_change::removes_a_copy(const core::membership& goal) const {
  return std::ranges::any_of(protocol_.members().nodes(), [&](const auto& member) {
    const auto id = member.first;
    return !goal.contains(id) && id != node_.id && !directories_.is_replaced(id);
  });
}

bool membership_change::on_order(const change_members& order, activity leader, instant deadline,
                                 const admin_answer& answer) {
  if (auto refused = refusal(order, leader)) {
    answer(*std::move(refused));
    return false;
  }
  auto goal = core::goal_of(protocol_.members(), order.changes, order.retain, node_.config.mode);
  if (!goal.ok()) {
    answer({raft_errc::invalid, {}, {}, std::string(goal.status().message())});
    return false;
  }
  if (node_.config.founds_alone && goal->nodes().size() > 1) {
    answer({raft_errc::not_allowed,
            node_.id,
            {},
            "the leader stays alone, since with its options it would found a second cluster if it "
            "lost its data; restart it with `join`, or with a `cluster` of all members"});
    return false;
  }
  if (auto why = obstacle_to_settings(*goal, leader.now); !why.empty()) {
    answer({raft_errc::not_allowed, node_.id, {}, std::move(why)});
    return false;
  }
  if (leader.lacks_state && removes_a_copy(*goal)) {
    answer({raft_errc::busy,
            node_.id,
            {},
            "the leader has no state yet; that member may have the only one"});
    return false;
  }
  begin(*std::move(goal), deadline, answer);
  return true;
}

bool membership_change::on_abort(activity leader, const admin_answer& answer) {
  const auto refuse = [&](raft_errc code, const char* why) {
    answer({code, {}, {}, why});
    return false;
  };
  const auto& members = protocol_.members();
  if (leader.is_transferring) return refuse(raft_errc::busy, "the leadership is being transferred");
  if (!members.joint()) {
    if (!change_) return refuse(raft_errc::not_allowed, "no change is in progress");
    if (!protocol_.members_committed() && change_->goal.configs() == members.configs())
      return refuse(raft_errc::not_allowed, "the change is all but done");
  }
  begin(core::way_back(members), instant::max(), answer);
  return true;
}

bool membership_change::leave_joint() {
  if (!protocol_.members().joint()) return false;
  begin(core::way_out(protocol_.members()), instant::max(), answer_nobody);
  return true;
}

bool membership_change::undo_joint() {
  if (!protocol_.members().joint() || protocol_.members_committed()) return false;
  auto back = core::way_back(protocol_.members());
  if (!protocol_.may_propose(back)) return false;
  begin(std::move(back), instant::max(), answer_nobody);
  return true;
}

void membership_change::begin(core::membership goal, instant deadline, admin_answer answer) {
  if (change_) end(raft_errc::dropped, "another change took its place");
  if (!core::reached(protocol_.members(), goal))
    TROUPE_EVENT(info) << "node " << node_.id << " changes the membership from "
                       << protocol_.members() << " to " << goal;
  change_ = {std::move(goal), deadline, std::move(answer)};
  if (const auto* t = node_.board->tracing())
    change_->span =
        t->begin("raft.membership_change", "raft.voters", change_->goal.voters().size());
}

void membership_change::end(raft_errc code, std::string why) {
  auto ended = *std::exchange(change_, std::nullopt);
  if (code == raft_errc::none) finish(ended.span);
  ended.answer({code, node_.id, ended.written, std::move(why)});
}

std::optional<core::membership> membership_change::next_step(instant now) {
  if (!change_) return std::nullopt;
  const auto& members = protocol_.members();
  const auto ready = [&](node_id id) { return can_vote(id, now); };
  auto next = core::next_step(members, change_->goal, ready);
  if (!next) {
    if (protocol_.settled() && core::reached(members, change_->goal)) end(raft_errc::none, "");
    return std::nullopt;
  }
  // Before the last step is committed, only the way back shares a quorum with every possible
  // membership. And if the new quorum did not follow and this leader failed, no node could be
  // elected to undo the change.
  const bool has_new_quorum = next->joint() && next->configs() != members.configs();
  if (has_new_quorum && (!protocol_.settled() || !change_->goal.can_serve(ready)))
    return std::nullopt;
  return protocol_.may_propose(*next) ? next : std::nullopt;
}

std::string membership_change::objection_to(node_id id) const {
  return protocol_.members().is_voter(id) ? "" : objection_to_(id);
}

// The cluster must know a node's data directory before the node votes: otherwise it could come back
// empty and vote again. A present voter need not be caught up.
bool membership_change::can_vote(node_id id, instant now) const {
  const auto lag = protocol_.members().is_voter(id) ? protocol_.last().last.index.value
                                                    : node_.config.limits.caught_up_within;
  return protocol_.keeps_up(id, lag, now) &&
         (id == node_.id || !directories_.is_unregistered(id)) && objection_to(id).empty();
}

bool membership_change::on_time(instant now) {
  if (now < deadline()) return false;
  const auto& trees = protocol_.members().configs();
  if (std::ranges::find(trees, change_->goal.configs().front()) == trees.end()) {
    end(raft_errc::not_ready, describe_lagging(now));
    return true;
  }
  change_->deadline = instant::max();
  std::exchange(change_->answer, answer_nobody)(
      {raft_errc::outcome_unknown, node_.id, change_->written, "the change is still in progress"});
  return false;
}

// Names present voters only when the goal lacks a quorum without them.
std::string membership_change::describe_lagging(instant now) const {
  const auto ready = [&](node_id id) { return can_vote(id, now); };
  const bool has_quorum = change_->goal.can_serve(ready);
  std::string text;
  for (const node_id id : change_->goal.voters()) {
    if (ready(id) || (has_quorum && protocol_.members().is_voter(id))) continue;
    absl::StrAppend(&text, text.empty() ? "the new quorum needs" : ",", " node ", id.value);
    if (const auto why = objection_to(id); !why.empty())
      absl::StrAppend(&text, ", which ", why);
    else if (!protocol_.answers(id, now))
      absl::StrAppend(&text, ", which is unreachable");
    else
      absl::StrAppend(&text, ", which is not caught up in time (has ",
                      protocol_.durable(id).index.value, " of ", protocol_.last().last.index.value,
                      ")");
  }
  return text;
}

}  // namespace troupe
