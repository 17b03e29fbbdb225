#include "actors/protocol/server/log_compactor.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/patience.h"

namespace troupe {
namespace {

std::string why_no_snapshot(raft_errc code) {
  if (code == raft_errc::busy) return "its machine defers it, or a leader sends it one";
  if (code == raft_errc::not_ready) return "it has applied nothing that is not in its snapshot";
  return std::string(to_string(code));
}

}  // namespace

log_compactor::log_compactor(server_actor::pointer self, const node_context& node,
                             core::acceptor& voter, const own_leader& leader, state_repairer& state,
                             state_machine_actor machine)
    : self_(self),
      node_(node),
      voter_(voter),
      leader_(leader),
      state_(state),
      machine_(std::move(machine)) {}

// The leader actor is asked how far to purge, because the log keeps entries that followers lack.
void log_compactor::on_snapshot_kept(const snapshot_kept& m) {
  const auto upto_without_followers =
      core::purge_point(node_.compaction(), m.last, m.before, m.since, {});
  if (!leader_) return purge(upto_without_followers);
  self_->request(leader_.actor(), caf::infinite, m)
      .then([this](const purge_log& allowed) { purge(allowed.upto); },
            [this, upto_without_followers](const caf::error&) { purge(upto_without_followers); });
}

void log_compactor::free_space() {
  purge(snapshot_end_);
  self_->send(machine_, make_room{});
}

// While this node leads, the leader actor is told of the purge instead of the voter, whose view of
// the log is out of date then in any case.
void log_compactor::purge(log_index upto, std::function<void(admin_reply)> then) {
  self_->request(node_.store, caf::infinite, purge_log{upto})
      .then(
          [this, then](const log_state& s) {
            node_.board->post([&](metrics& m) { m.purged = s.purged.index; });
            state_.on_purged(s.purged.index);
            self_->send(machine_, purge_news{s.purged.index});
            if (leader_)
              self_->send(leader_.actor(), purge_news{s.purged.index});
            else
              voter_.on_purged(s.purged);
            then(admin_reply{{}, node_.id, {{}, s.purged.index}});
          },
          [this, then](const caf::error& e) {
            then(admin_reply{code_of(e, raft_errc::outcome_unknown), node_.id});
          });
}

route log_compactor::route_to_operator() {
  return route::of_current(self_, admin_reply{raft_errc::outcome_unknown, {}, {}, "no answer"});
}

caf::result<admin_reply> log_compactor::on_purge_order(log_index upto) {
  if (const log_index end = snapshot_end_; upto > end) {
    const auto why =
        absl::StrCat(end ? absl::StrCat("its snapshot ends at ", end.value) : "it has no snapshot",
                     "; `ctl snapshot ", node_.id.value, "` makes ", end ? "a newer one" : "one");
    return admin_reply{raft_errc::not_allowed, {}, {}, why};
  }
  purge(upto, [this, to = route_to_operator()](admin_reply r) { to.deliver(self_, std::move(r)); });
  return caf::delegated<admin_reply>{};
}

caf::result<admin_reply> log_compactor::on_snapshot_order(duration timeout) {
  if (!node_.sink) return admin_reply{raft_errc::not_allowed, {}, {}, "this node has no snapshots"};
  catch_up(timeout, [this, to = route_to_operator(), deadline = now() + bounded(timeout)] {
    snapshot_for(to, deadline);
  });
  return caf::delegated<admin_reply>{};
}

void log_compactor::catch_up(duration timeout, const std::function<void()>& then) {
  if (leader_ || !voter_.leader(now())) return then();
  const read barrier{.mode = read_mode::follower, .patience = bounded(timeout) / 2};
  self_->request(server_actor{self_}, barrier.patience, barrier)
      .then([then](const outcome&) { then(); }, [then](const caf::error&) { then(); });
}

void log_compactor::snapshot_for(const route& to, instant deadline) {
  self_->request(machine_, bounded(deadline - now()), make_snapshot{})
      .then(
          [this, to](const made_snapshot& s) {
            to.deliver(self_, admin_reply{{}, node_.id, {{}, s.last}});
          },
          [this, to](const caf::error& e) { to.deliver(self_, refusal_for(e)); });
}

admin_reply log_compactor::refusal_for(const caf::error& e) const {
  const auto code = code_of(e, raft_errc::outcome_unknown);
  const auto why = e == caf::sec::request_timeout ? "it is still being made; `status` shows it"
                   : state_.state_missing()       ? state_.why_missing()
                                                  : why_no_snapshot(code);
  return {code, {}, {}, why};
}

}  // namespace troupe
