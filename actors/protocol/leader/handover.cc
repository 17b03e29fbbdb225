#include "actors/protocol/leader/handover.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/trace.h"

namespace troupe {

handover::handover(leader_part part, member_keeper& members, relief& search, leader_calls leader)
    : leader_part(std::move(part)),
      members_(members),
      relief_(search),
      leader_(std::move(leader)) {}

instant handover::next_look(instant at) const {
  if (!transfer_) return instant::max();
  return std::min(transfer_.deadline(), at + timing().heartbeat_interval);
}

// -- reasons for a transfer -----------------------------------------------------------------------

void handover::on_order(node_id to, duration timeout, const admin_answer& answer) {
  if (transfer_.on_order(to, members_.is_changing(), now(), timeout, answer)) start();
}

void handover::on_abort(const admin_answer& answer) {
  if (!transfer_ || transfer_.is_final())
    return answer({raft_errc::not_allowed, {}, {}, "no transfer is in progress"});
  abandon(raft_errc::dropped, "the transfer was aborted");
  answer({raft_errc::none, node().id});
}

void handover::make_way() {
  const auto to = relief_.find_successor(static_cast<bool>(transfer_));
  if (!to) return;
  transfer_.begin(to, now());
  start();
}

void handover::step_down() {
  if (transfer_) return transfer_.make_final();
  const auto to = protocol_.successor(now());
  if (!to) return leader_.end(raft_errc::deposed);
  transfer_.begin(to, now());
  transfer_.make_final();
  start();
}

// -- its steps ------------------------------------------------------------------------------------

void handover::start() {
  demand_answers();
  step();
  watch_();
}

void handover::step() {
  const bool may_close =
      transfer_ && (transfer_.is_final() || !relief_.would_pause(transfer_.successor()));
  if (may_close && transfer_.try_close(now())) {
    leader_.finish_log();
    watch_();
  }
  // The successor would run the same request, and hang as well.
  if (transfer_.is_closed() && relief_.has_unreported_evaluation())
    return transfer_.postpone(now());
  if (transfer_.try_ask()) ask_successor();
}

void handover::ask_successor() {
  const auto to = transfer_.successor();
  leader_.void_lease();
  self_->send(options_.server, handing_over{to});
  const core::transfer_request request{to,
                                       options_.elected,
                                       protocol_.last().last,
                                       options_.cluster,
                                       group_id(),
                                       relief_.purged_without_state()};
  self_->request(followers_.link(to), timing().election_timeout_min, request)
      .then(
          [this, to](const core::transfer_reply& r) {
            if (!r.accepted) transfer_.ask_again(to);
          },
          [this, to](const caf::error&) { transfer_.ask_again(to); });
}

bool handover::on_time(instant at) {
  if (at >= transfer_.deadline()) {
    if (transfer_.is_final()) {
      leader_.end(raft_errc::deposed);
      return false;
    }
    abandon(raft_errc::not_ready,
            absl::StrCat("node ", transfer_.successor().value, " did not take over in time"));
  }
  step();
  return true;
}

void handover::abandon(raft_errc code, std::string why) {
  relief_.on_declined(transfer_.successor());
  self_->send(options_.server, handing_over{});
  transfer_.abandon(code, std::move(why));
  members_.tend();  // continues changes that waited meanwhile
}

void handover::on_outvoted(const outvoted& m) {
  // A peer may claim anything. Only a greater vote, which a node can have saved, ends this
  // leadership.
  if (!core::plausible(m.saved) || !core::exceeds(m.saved, options_.elected, node().config.mode))
    return;
  // The successor's uncommitted vote shows only that it campaigns. If it is elected, it says so
  // itself.
  const bool succeeded = transfer_ && m.saved.leader.node == transfer_.successor();
  if (succeeded && !m.saved.committed) return;
  transfer_.on_elected(m.saved.leader.node);
  TROUPE_EVENT(info) << "node " << node().id << " has seen a higher vote, for node "
                     << m.saved.leader.node << " in term " << m.saved.leader.in;
  self_->send(options_.server, m);
  leader_.end(raft_errc::deposed);
}

}  // namespace troupe
