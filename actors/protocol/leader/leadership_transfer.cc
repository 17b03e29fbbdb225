#include "actors/protocol/leader/leadership_transfer.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {
namespace {

bool others_never_campaign(const core::membership& members, node_id self) {
  auto others = members.voters();
  others.erase(self);
  return !others.empty() &&
         std::ranges::none_of(others, [&](node_id id) { return members.may_lead(id); });
}

}  // namespace

leadership_transfer::~leadership_transfer() {
  if (transfer_) transfer_->answer({raft_errc::outcome_unknown, {}, {}, "it was deposed"});
}

bool leadership_transfer::on_order(node_id to, bool members_change, instant now, duration timeout,
                                   const admin_answer& answer) {
  const auto reply = [&](admin_reply r) {
    answer(std::move(r));
    return false;
  };
  const auto refuse = [&](raft_errc code, std::string why) {
    return reply({code, {}, {}, std::move(why)});
  };
  if (to == node_.id) return reply({raft_errc::none, to, {}, "it is already the leader"});
  if (transfer_) return refuse(raft_errc::busy, "a leadership transfer is already in progress");
  if (members_change)
    return refuse(raft_errc::change_in_progress, "a membership change is in progress");
  if (to && !protocol_.members().is_voter(to))
    return refuse(raft_errc::not_allowed, absl::StrCat("node ", to.value, " is no voter"));
  if (to && !protocol_.members().may_lead(to))
    return refuse(raft_errc::not_allowed, absl::StrCat("node ", to.value, " never campaigns"));
  if (directories_.is_replaced(to)) return reply(refusal_of_replaced(node_.id, to));
  if (!to) to = protocol_.successor(now);
  if (!to && others_never_campaign(protocol_.members(), node_.id))
    return refuse(raft_errc::not_allowed, "the other voters never campaign");
  if (!to) return refuse(raft_errc::not_ready, "no other voter answers");
  begin({to, now + timeout, answer});
  return true;
}

void leadership_transfer::begin(node_id to, instant now) {
  begin({to, now + node_.config.timing.election_timeout_max, answer_nobody});
}

void leadership_transfer::begin(state s) {
  TROUPE_CHECK(!transfer_, "one transfer at a time: a second would drop the answer to the first");
  TROUPE_EVENT(info) << "node " << node_.id << " transfers the leadership to node " << s.to;
  transfer_ = std::move(s);
}

bool leadership_transfer::try_close(instant now) {
  if (!transfer_ || transfer_->is_closed) return false;
  if (!protocol_.keeps_up(successor(), node_.config.limits.caught_up_within, now)) return false;
  // The successor starts no election before its log names its data directory.
  if (directories_.is_unregistered(successor())) return false;
  transfer_->deadline = std::min(deadline(), now + node_.config.timing.election_timeout_max);
  return transfer_->is_closed = true;
}

bool leadership_transfer::try_ask() {
  return is_closed() && protocol_.durable(successor()) == protocol_.last().last &&
         !std::exchange(transfer_->is_asked, true);
}

void leadership_transfer::postpone(instant now) {
  if (transfer_) transfer_->deadline = now + node_.config.timing.election_timeout_max;
}

void leadership_transfer::on_elected(node_id leader) {
  if (transfer_ && successor() == leader)
    std::exchange(transfer_->answer, answer_nobody)({raft_errc::none, leader, {}, ""});
}

void leadership_transfer::abandon(raft_errc code, std::string why) {
  TROUPE_EVENT(info) << "node " << node_.id << " remains the leader: " << why;
  std::exchange(transfer_, std::nullopt)->answer({code, node_.id, {}, std::move(why)});
}

}  // namespace troupe
