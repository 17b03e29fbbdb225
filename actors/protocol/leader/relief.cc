#include "actors/protocol/leader/relief.h"

#include <utility>

#include "actors/core/suspect_table.h"
#include "proto/trace.h"

namespace troupe {

relief::relief(leader_part part, const evaluation_queue& evaluations, const member_keeper& members,
               std::function<void()> tell_time)
    : leader_part(std::move(part)),
      evaluations_(evaluations),
      members_(members),
      tell_time_(std::move(tell_time)) {}

// Clients retry `busy` but not `read_only`, so the latter waits until no successor is in sight.
raft_errc relief::why_no_space() const {
  const bool searches = !members_.is_changing() && now() >= next_search_;
  const bool has_successor = searches && space_.has_space_without(node().id, protocol_.members());
  return has_successor ? raft_errc::busy : raft_errc::read_only;
}

log_index relief::purged_without_state() const {
  if (!state_.missing || state_.because != machine_state::cause::lost) return {};
  return purged_;
}

// Only the handlers of a machine with a format are reported.
bool relief::has_unreported_evaluation() const {
  const auto& e = evaluations_.running();
  return e && node().format && now() < e->began + core::suspect_table::report_interval;
}

bool relief::would_pause(node_id successor) const {
  constexpr uint64_t max_unapplied = 5000;
  const log_index own = node().facts->machine.applied;
  return can_serve() && own > machine_.applied_at(successor) + max_unapplied;
}

void relief::on_machine_state(const machine_state& m) {
  state_ = m;
  begin_anew();
}

void relief::begin_anew() {
  declined_.clear();
  next_search_ = now();
  backoff_.reset();
}

node_id relief::find_successor(bool is_transferring) {
  const bool stalled = is_machine_stalled();
  // A change of the members may bring a node that can serve.
  const bool change_helps = members_.is_changing() && !can_serve();
  if (is_transferring || change_helps || now() < next_search_) return {};
  const bool is_barred =
      !protocol_.members().may_lead(node().id) && protocol_.settled() && !members_.is_changing();
  if (!can_serve() || is_barred) return choose(protocol_.members().voters());
  const auto to = choose(stalled ? machine_.ahead() : protocol_.quicker(lenient_now()));
  if (to)
    TROUPE_EVENT(warn) << "node " << node().id
                       << (stalled ? ": the state machine makes no progress, unlike that of node "
                                   : ": the disk is far slower than that of node ")
                       << to;
  return to;
}

// If it is, the followers need an entry to show that their machines are not.
bool relief::is_machine_stalled() {
  // The next leader would take as long for it.
  if (const auto& e = evaluations_.running(); e && now() < e->began + hang_timeout(node().config))
    return false;
  if (machine_.look(node().facts->machine.applied, now()))
    self_->request(options_.machine, caf::infinite, hash_log{})
        .then([this](const log_hash&) { machine_.on_probe_answered(); },
              [](const caf::error&) { /* the node exits */ });
  if (!machine_.stalled(lenient_now())) return false;
  if (protocol_.last().last.index == machine_.applied()) tell_time_();
  return true;
}

node_id relief::choose(std::set<node_id> better_off) {
  if (better_off.empty()) return {};
  for (const auto id : declined_) better_off.erase(id);
  if (const auto to = protocol_.successor(now(), better_off)) return to;
  declined_.clear();
  next_search_ = now() + backoff_.next();
  return {};
}

}  // namespace troupe
