#include "testing/groups/placement_plan.h"

#include <algorithm>

#include "actors/protocol/messages/membership_proto.h"
#include "proto/trace.h"

namespace troupe::sim {

placement_plan::placement_plan(cluster& all, const std::string& name, const std::set<node_id>& on)
    : cluster_(&all), group_(&all.add_group(name, on)), wanted_(on), founders_(on) {}

void placement_plan::move(node_id from, node_id to) {
  TROUPE_EVENT(debug) << "SIM " << group_->name << " moves from n" << from << " to n" << to;
  from_ = from;
  to_ = to;
  if (to) wanted_.insert(to);
}

bool placement_plan::must_stop(node_id on) const {
  const auto* record = cluster_->host_at(on).record_of(group_->name);
  if (record == nullptr || record->erased()) return false;
  return !wanted_.contains(on) || record->generation() < group_->generation;
}

bool placement_plan::must_start(node_id on) const {
  return wanted_.contains(on) && cluster_->replica_of(*group_, on) == nullptr;
}

bool placement_plan::has_record(node_id on) const {
  const auto* record = cluster_->host_at(on).record_of(group_->name);
  return record != nullptr && record->state() == proto::Group::LIVE;
}

bool placement_plan::is_done() const {
  return !from_ && !to_ && std::ranges::none_of(cluster_->ids(), [this](node_id id) {
    return must_stop(id) || must_start(id);
  });
}

// They must know which disk it had, or they would count the empty one.
bool placement_plan::can_lose(node_id id) const {
  if (!is_done()) return false;
  if (!wanted_.contains(id)) return true;
  const auto& seen = group_->rules.seen();
  const auto can_go_on = [&](node_id other) {
    const auto& disk = seen.disks.at(other);
    log_id at;
    const auto known = members_in(disk.log, &at);
    const auto is_registered = [&](node_id n) {
      return known.incarnation_of(n) != 0 && cluster_->finds(known, n);
    };
    return disk.intact() && at.index <= disk.durable && known.voters() == wanted_ &&
           at.index >= last_move_ && std::ranges::all_of(wanted_, is_registered);
  };
  return wanted_.size() >= 3 && std::ranges::all_of(wanted_, can_go_on);
}

void placement_plan::pursue() {
  for (const auto id : cluster_->ids()) {
    if (must_stop(id))
      stop(id);
    else if (must_start(id) && !has_record(id))
      cluster_->host_at(id).order(start_order(id));
  }
  if (from_ || (to_ && !must_start(to_))) change();
}

proto::HostRequest placement_plan::start_order(node_id on) const {
  return sim::start_order(*group_, founders_.contains(on) ? group_->first : core::membership());
}

void placement_plan::stop(node_id on) {
  proto::HostRequest request;
  auto& record = *request.mutable_stop();
  record = *cluster_->host_at(on).record_of(group_->name);
  const bool has_ended = is_removed() || record.generation() < group_->generation;
  record.set_state(has_ended ? proto::Group::REMOVED : proto::Group::MOVED);
  cluster_->host_at(on).order(request);
}

// The precondition keeps a late order from undoing a later move.
void placement_plan::change() {
  using kind = core::member_change::kind;
  const auto leader = cluster_->leader_of(*group_);
  if (!leader || must_start(to_)) return;
  const auto m = cluster_->replica_of(*group_, leader)->metrics();
  if (m.members.joint() || !m.members_committed() || m.members_at.index < last_move_) return;
  change_members wanted;
  wanted.only_if.membership = m.members_at;
  if (to_ && !m.members.is_voter(to_))
    wanted.changes.push_back({kind::add_voters, {{to_, {cluster_->address(to_)}}}, {}});
  if (m.members.contains(from_)) wanted.changes.push_back({kind::remove_nodes, {{from_, {}}}, {}});
  if (!wanted.changes.empty())
    return cluster_->host_at(leader).order(std::move(wanted), group_->id);
  if (leader == from_) return;
  wanted_.erase(from_);
  founders_.erase(from_);
  from_ = to_ = {};
  last_move_ = m.members_at.index;
}

}  // namespace troupe::sim
