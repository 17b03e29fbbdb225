#include "actors/protocol/server/state_repairer.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/protocol/server/snapshot_fetcher.h"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

constexpr duration longest_fetch_pause = std::chrono::seconds(5);

// What is left when no member has the state.
std::string restore_advice(const node_context& node) {
  return node.policy->advice(
      node_policy::problem::no_state,
      "restore the directory from a copy, or a new one from a backup with `ctl restore`");
}

}  // namespace

state_repairer::state_repairer(const server_part& base, const own_leader& leader, installer install)
    : server_part(base),
      install_(std::move(install)),
      relay_(base, leader),
      backoff_(timing().election_timeout_max, longest_fetch_pause) {}

void state_repairer::on_machine_state(const machine_state& m) {
  state_ = m;
  const bool rebuilds = wanted_ && m.because == machine_state::cause::diverged;
  wanted_ = m.missing && (rebuilds || m.because == machine_state::cause::lost);
  if (wanted_) return fetch_later();
  end_fetcher();
  relay_.cancel();
  again_.cancel();
  backoff_.reset();
  told_.clear();
}

std::string state_repairer::why_missing() const {
  return state_.because == machine_state::cause::lost
             ? "its state machine has no state until another node sends one"
             : state_.why;
}

admin_reply state_repairer::on_rebuild_order() {
  const auto refuse = [](const char* why) {
    return admin_reply{raft_errc::not_allowed, {}, {}, why};
  };
  if (!node_.sink)
    return refuse("this node has no snapshots; restart it with an empty state machine");
  if (state_.because == machine_state::cause::lost)
    return refuse("its state machine has not halted");
  if (state_.because == machine_state::cause::hung)
    return refuse("its state machine hangs; restart it");
  ordered_at_ = std::max(voter_.cluster_committed(), node_.facts->leader.committed.load());
  if (!std::exchange(wanted_, true)) write_then_fetch();
  return {};
}

// The snapshot must end after the wrong state, and an idle cluster has no such entry.
void state_repairer::write_then_fetch() {
  propose barrier;
  barrier.patience = timing().rpc_timeout();
  self_->request(server_actor{self_}, barrier.patience, barrier)
      .then([this](const outcome&) { fetch(); }, [this](const caf::error&) { fetch(); });
}

void state_repairer::fetch() {
  if (!wanted_ || fetcher_) return;
  const auto others = peers_.contacts(members());
  if (others.empty() || voter_.cluster() == 0) return end_node();
  snapshot_fetcher::options o;
  o.cluster = voter_.cluster();
  o.founding = voter_.founding();
  o.least = std::max(voter_.log().purged().index, purged_);
  if (state_.because != machine_state::cause::lost)
    o.least = std::max({o.least, state_.reached.next(), ordered_at_});
  o.greatest = voter_.saved().leader;
  o.timing = timing();
  o.members = others;
  // Each round begins at another address, since the snapshot from the last may be of no use.
  std::ranges::rotate(o.members, o.members.begin() + static_cast<long>(rounds_++ % others.size()));
  o.sink = node_.sink;
  o.rate = node_.now->compaction().send_rate;
  fetcher_ = self_->spawn<caf::linked>(as_actor<snapshot_fetcher>, std::move(o));
  self_->request(fetcher_, caf::infinite, fetch_snapshot{})
      .then(
          [this, was = fetcher_](const fetched_snapshot& f) {
            if (fetcher_ != was) return;  // end_fetcher was called
            fetcher_ = nullptr;
            on_fetched(f);
          },
          [this, was = fetcher_](const caf::error&) {
            if (fetcher_ != was) return;  // end_fetcher was called
            fetcher_ = nullptr;
            fetch_later();
          });
}

void state_repairer::on_fetched(const fetched_snapshot& f) {
  if (!wanted_) return;
  if (f.meta)
    return install_(*f.meta, [this](bool done) {
      if (done) return;
      warn_once("cannot use the snapshot that it fetched, whose end is not in its log");
      fetch_later();
    });
  warn_once(
      "asked all members for a snapshot, and none that answers has one that goes as far as its log "
      "begins; it asks again. Where no node has one any more, " +
      restore_advice(node_));
  if (state_.because == machine_state::cause::lost) relay_.begin();
  fetch_later();
}

void state_repairer::fetch_later() { again_.set(self_, now() + backoff_.next()); }

void state_repairer::on_tick(const tick& t) {
  if (!again_.on_tick(self_, t)) return;
  state_.because == machine_state::cause::lost ? fetch() : write_then_fetch();
}

void state_repairer::end_fetcher() {
  if (!fetcher_) return;
  self_->unlink_from(fetcher_);
  caf::anon_send_exit(fetcher_, caf::exit_reason::user_shutdown);
  fetcher_ = nullptr;
}

void state_repairer::leave_it_to_leader() {
  if (!wanted_) return;
  end_fetcher();
  again_.set(self_, now() + longest_fetch_pause);
}

void state_repairer::warn_once(const std::string& what) {
  if (std::exchange(told_, what) != what) TROUPE_EVENT(warn) << "node " << node_.id << " " << what;
}

void state_repairer::end_node() {
  const auto unknown = voter_.cluster() == 0
                           ? ". Nothing on this disk tells any more which cluster it is of"
                           : ". No other node is known that could have the state";
  const auto plain = absl::StrCat("Where other nodes have the state, `ctl remove ", node_.id.value,
                                  "` there, empty the directory, and start it with --join");
  const auto why = absl::StrCat(state_.why, unknown, ". ",
                                node_.policy->advice(node_policy::problem::replaced, plain),
                                ". Otherwise ", restore_advice(node_));
  TROUPE_EVENT(error) << "node " << node_.id << " exits: " << why;
  node_.board->fail(raft_errc::storage_failed, why);
  self_->quit(make_error(raft_errc::storage_failed));
}

}  // namespace troupe
