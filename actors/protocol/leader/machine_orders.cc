#include "actors/protocol/leader/machine_orders.h"

#include <algorithm>

#include "actors/protocol/messages/patience.h"
#include "proto/trace.h"

namespace troupe {

machine_orders::machine_orders(const node_context& node, const core::leadership& protocol,
                               const core::version_offers& offers, leader_calls leader, instant now)
    : node_(node),
      protocol_(protocol),
      offers_(offers),
      leader_(std::move(leader)),
      is_known_(protocol.is_first()),
      elected_at_(now) {}

void machine_orders::on_news(const machine_news& m) {
  version_ = std::max(version_, m.version);
  checked_at_ = std::max(checked_at_, m.checked);
}

void machine_orders::on_applied(machine_version version) {
  version_ = std::max(version_, version);
  is_known_ = true;
}

void machine_orders::switch_if_agreed(instant now) {
  if (!is_known_ || version_ >= node_.versions.supported.newest) return;
  const auto& members = protocol_.members();
  auto to = offers_.automatic(members, now);
  // Nothing can be written until this switch, so it waits neither for an order nor, for long, for
  // members that are down.
  if (const auto needed = node_.oldest_served_version; is_too_old() && to < needed) {
    const bool has_waited = now >= elected_at_ + node_.config.timing.lease();
    if (has_waited ? offers_.is_unopposed(needed, members, now)
                   : offers_.common(members, now) >= needed)
      to = needed;
  }
  if (to > version_) write_switch(to);
}

void machine_orders::check_if_due(instant now) {
  const auto interval = node_.config.check_interval;
  if (interval > duration() && now >= checked_at_ + bounded(interval) &&
      protocol_.members().nodes().size() > 1)
    write_check(now);
}

void machine_orders::on_switch_order(machine_version to, instant now, const admin_answer& answer) {
  const auto refuse = [&](raft_errc code, std::string why) {
    answer({code, node_.id, {}, std::move(why)});
  };
  if (waiting_.size() >= max_waiting) return refuse(raft_errc::busy, "");
  if (!is_known_) return refuse(raft_errc::busy, "the leader has not applied its log yet");
  if (to < version_)
    return refuse(raft_errc::not_allowed, absl::StrCat("the cluster runs version ", version_.value,
                                                       ", and cannot go back"));
  if (awaits_offers(now))
    return refuse(raft_errc::busy, "the leader has not heard the members' versions yet");
  if (to > version_) {
    auto why = offers_.obstacle(to, protocol_.members(), now);
    if (!why.empty()) return refuse(raft_errc::not_ready, std::move(why));
    write_switch(to);
  }
  leader_.on_upgrade_order();
  await_commit(answer);
}

// A member of a group that has slept, or whose host is busy, is alive without a recent answer. An
// order would take it for a member that is down, although it is about to answer.
bool machine_orders::awaits_offers(instant now) const {
  return std::ranges::any_of(protocol_.members().nodes(), [&](const auto& member) {
    return protocol_.is_alive(member.first, now) && !offers_.has_offer(member.first, now);
  });
}

void machine_orders::on_check_order(instant now, const admin_answer& answer) {
  if (waiting_.size() >= max_waiting) return answer({raft_errc::busy, node_.id, {}, ""});
  write_check(now);
  await_commit(answer);
}

void machine_orders::write_switch(machine_version to) {
  TROUPE_EVENT(info) << "node " << node_.id << " switches the cluster from machine version "
                     << version_ << " to " << to;
  leader_.write(batch_kind::version, entry_of_switch({std::exchange(version_, to), to}));
}

void machine_orders::write_check(instant now) {
  checked_at_ = now;
  leader_.write(batch_kind::blank, digest_entry);
}

void machine_orders::await_commit(const admin_answer& answer) {
  waiting_.emplace_back(protocol_.last().last, answer);
  on_commit();
}

void machine_orders::on_commit() {
  for (; !waiting_.empty() && waiting_.front().first.index <= protocol_.committed();
       waiting_.pop_front())
    waiting_.front().second({raft_errc::none, node_.id, waiting_.front().first, ""});
}

}  // namespace troupe
