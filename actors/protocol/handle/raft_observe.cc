// What the handle reads from the board: metrics, waits, leaderships.
#include "actors/protocol/edge/node_parts.h"
#include "actors/protocol/edge/supervised_worker.h"
#include "actors/raft.h"
#include "caf/send.hpp"

namespace troupe {

metrics raft::metrics() const { return p_->board->get(); }
std::shared_ptr<const observed> raft::board() const { return p_->board; }

void raft::report_usage(uint64_t clients, byte_count memory) {
  p_->board->post([&](troupe::metrics& m) { m.usage.clients = clients, m.usage.memory = memory; });
}

void raft::report_data(const data_use& data) {
  p_->board->post([&](troupe::metrics& m) { m.usage.data = data; });
}

void raft::report_problem(std::string_view text) { p_->board->post_problem(0, std::string(text)); }

problem_slot raft::make_problem_slot() { return problem_slot(p_->board); }

// -- waits ----------------------------------------------------------------------------------------

std::future<waited> raft::wait(condition holds, duration patience) const {
  return wait_on(*p_->board, std::move(holds), patience);
}

void raft::when(condition holds, duration patience, absl::AnyInvocable<void(waited)> done) const {
  p_->board->when({std::move(holds), patience, std::move(done)});
}

std::future<waited> raft::wait_for_recovery(duration patience) const {
  return wait(until::recovered(), patience);
}

// -- progress -------------------------------------------------------------------------------------

progress_watch<log_id> raft::watch_log() const {
  return {p_->board, [](const troupe::metrics& m) { return m.last; }};
}

progress_watch<vote> raft::watch_vote() const {
  return {p_->board, [](const troupe::metrics& m) { return m.vote; }};
}

progress_watch<log_index> raft::watch_commit() const {
  return {p_->board, [](const troupe::metrics& m) { return m.committed; }};
}

progress_watch<log_index> raft::watch_snapshot() const {
  return {p_->board, [](const troupe::metrics& m) { return m.snapshot; }};
}

progress_watch<log_index> raft::watch_apply() const {
  return {p_->board, [](const troupe::metrics& m) { return m.applied; }};
}

// -- leadership -----------------------------------------------------------------------------------

std::optional<raft::leadership> raft::as_leader() const {
  const auto m = metrics();
  if (m.role != node_role::leader) return std::nullopt;
  return leadership{m.vote.leader, m.quorum_acked.value_or(instant())};
}

raft_errc raft::on_cluster_leader_change(std::function<void(leader_id, leader_id)> changed) {
  return p_->board->follow(
      [changed = std::move(changed), seen = leader_id()](const troupe::metrics& m) mutable {
        if (m.leader == seen) return;
        changed(std::exchange(seen, m.leader), m.leader);
      });
}

raft_errc raft::while_leading(std::function<void(const leader_lease&)> start,
                              std::function<void(const leader_lease&)> stop) {
  caf::anon_send(p_->server, configure{.uses_lease = true});
  p_->board->measured().lease_wanted = true;
  return p_->board->follow(
      [start = std::move(start), stop = std::move(stop),
       held = std::optional<leader_lease>()](const troupe::metrics& m) mutable {
        const auto now = m.role == node_role::leader ? m.lease : std::nullopt;
        if (now && held && now->id == held->id) return;
        if (held) stop(*held);
        held = now;
        if (held) start(*held);
      });
}

raft_errc raft::keep_while_leading(std::function<caf::actor(caf::actor_system&, uint64_t)> make) {
  const auto worker = std::make_shared<std::shared_ptr<supervised_worker>>();
  return while_leading(
      [worker, system = p_->system, make = std::move(make)](const leader_lease& lease) {
        *worker =
            supervised_worker::start(*system, [=] { return make(*system, lease.fencing_token); });
      },
      [worker](const leader_lease&) { std::exchange(*worker, nullptr)->stop(); });
}

raft_errc raft::on_leader_change(std::function<void(leader_id)> start,
                                 std::function<void(leader_id)> stop) {
  return while_leading([start = std::move(start)](const leader_lease& l) { start(l.id); },
                       [stop = std::move(stop)](const leader_lease& l) { stop(l.id); });
}

}  // namespace troupe
