#include "actors/hosts/replica_judge.h"

namespace troupe::monitoring {
namespace {

// A new replica has its record a moment before its node.
group_health without_node(const absl::Status& why) {
  if (absl::IsNotFound(why) || absl::IsAborted(why))
    return {.state = group_state::unavailable, .problem = "it is starting"};
  return {.state = group_state::failed, .problem = std::string(why.message())};
}

}  // namespace

void stall_times::update(const std::map<std::string, log_index>& busy, instant now) {
  const std::lock_guard lock(mutex_);
  const auto before = std::exchange(since_, {});
  for (const auto& at : busy) since_[at] = before.contains(at) ? before.at(at) : now;
  updated_ = now;
}

duration stall_times::of(const std::string& group, log_index applied) const {
  const std::lock_guard lock(mutex_);
  const auto found = since_.find({group, applied});
  return found != since_.end() ? updated_ - found->second : duration();
}

void replica_judge::look_for_stalls(const replica_set& replicas, instant now) {
  std::map<std::string, log_index> busy;
  for (const auto& node : replicas.nodes()) {
    const auto board = node.board();
    const auto [applied, committed] =
        board->read([](const metrics& m) { return std::pair(m.applied, m.cluster_committed); });
    const bool has_work = committed > applied || board->measured().bytes_under_way > 0 ||
                          board->measured().is_evaluating;
    if (has_work && !board->ended()) busy[board->group_name()] = applied;
  }
  stalls_.update(busy, now);
}

host_facts replica_judge::facts(instant now) const {
  host_facts found{config_, now, {id_}};
  if (const auto host = host_.lock())
    for (const auto& [id, address] : links_->addresses())
      if (host->pulses.is_up(id)) found.answering.insert(id);
  return found;
}

group_health replica_judge::assess(const replica_set::replica& r, const host_facts& facts) const {
  const auto of_node = [&](const metrics& m) {
    return assess_replica(m, r.record.has_first(), facts, stalls_.of(r.record.name(), m.applied));
  };
  auto g = r.node.ok() ? r.node->board()->read(of_node) : without_node(r.node.status());
  g.name = r.record.name();
  g.kind = r.record.kind();
  return g;
}

}  // namespace troupe::monitoring
