#include "testing/simulator/mistakes.h"

#include <algorithm>
#include <utility>

#include "proto/trace.h"
#include "testing/simulator/cluster/earlier_cluster.h"
#include "testing/simulator/losses.h"

namespace troupe::sim {
namespace {

// Whether the newest membership of each other node that has a log is durable, is committed, and has
// this property.
bool all_others_know(const world& w, node_id id, const auto& property) {
  return std::ranges::all_of(w.disks, [&](const auto& other) {
    const auto& [who, disk] = other;
    if (who == id || (disk.log.empty() && disk.intact())) return true;
    log_id at;
    const auto members = members_in(disk.log, &at);
    const auto* committed = w.committed_at(at.index);
    return disk.intact() && at.index <= disk.durable && committed != nullptr &&
           committed->id == at && property(members);
  });
}

log_index newest_membership(const world& w) {
  log_index newest;
  for (const auto& [id, disk] : w.disks) {
    log_id at;
    members_in(disk.log, &at);
    newest = std::max(newest, at.index);
  }
  return newest;
}

}  // namespace

void mistakes::make_one() {
  const auto members_at = newest_membership(judge_.seen());
  if (members_at != std::exchange(members_at_, members_at))
    older_requests_until_ = cluster_.system().clock().now() + scenario_.weather_.long_delay_max;
  if (impostor_) return;
  const auto all = cluster_.ids();
  const auto id = all[chance_.below(all.size())];
  const auto kind = chance_.below(16);
  if (kind == 0 && chance_.chance(0.3)) return restore(id);
  if (kind == 1) return wipe_founder();
  if (kind == 3) {
    if (chance_.chance(0.3)) return start_earlier_directory(id);
    return give_earlier_backup(id);
  }
  const auto old = copies_.find(id);
  if (old == copies_.end() || kind == 2) return take_copy(id);
  if (!is_known_as_old(id, old->second)) return;
  // A rollback is possible far less often than a clone, and either uses up the copy. So clones are
  // made rare wherever operators allow rollbacks.
  const bool in_place = may_replace(id);
  if (in_place || !scenario_.replaces_lost_disks() || chance_.chance(0.05))
    start_copy(id, in_place);
}

void mistakes::take_copy(node_id id) {
  const auto& disk = judge_.seen().disks.at(id);
  log_id at;
  const auto members = members_in(disk.log, &at);
  if (!disk.intact() || !members.contains(id) || disk.durable < at.index) return;
  auto files = cluster_.copy_disk(id);
  if (const auto last = end_of_log(cluster_, id, *files))
    copies_[id] = {std::move(files), disk.incarnation, *last, members};
}

// Whether the cluster can detect that the copy is outdated: the copy needs the votes of other
// nodes, and all of them know that the member has acknowledged an entry that the copy lacks.
bool mistakes::is_known_as_old(node_id id, const copy& c) const {
  const auto alone = [id](node_id voter) { return voter == id; };
  const auto registered = [](const auto& member) { return member.second.incarnation != 0; };
  return !c.members.satisfied(core::quorum_kind::read, alone) &&
         std::ranges::all_of(c.members.nodes(), registered) &&
         all_others_know(judge_.seen(), id, [&](const core::membership& m) {
           return m.directory_of(id).outdates(c.incarnation, c.last);
         });
}

// Whether an impostor may take the member's place. That destroys the member's own directory, so the
// cluster must survive the loss, and an operator must add the node again.
bool mistakes::may_replace(node_id id) const {
  const auto incarnation = judge_.seen().disks.at(id).incarnation;
  const auto knows = [&](const core::membership& m) { return m.incarnation_of(id) == incarnation; };
  return scenario_.replaces_lost_disks() && incarnation != 0 && knows(judge_.seen().members) &&
         all_others_know(judge_.seen(), id, knows) && can_lose(cluster_, judge_.seen(), id);
}

// The last index that the copy holds. A node stores a snapshot before it resets its log to the
// snapshot's end, so the snapshot may be ahead of the log.
log_index mistakes::end_of(node_id id, const copy& c) const {
  const auto snapshot =
      storage::newest_by_name(*c.files, storage::snapshots_of(cluster_.storage_options(id).dir));
  return std::max(c.last.index, snapshot.value_or(log_id()).index);
}

void mistakes::start_copy(node_id id, bool in_place) {
  const auto old = copies_.extract(id).mapped();
  TROUPE_EVENT(debug) << "SIM an old copy of n" << id << " starts "
                      << (in_place ? "in its place" : "beside it");
  if (in_place) cluster_.wipe(id);
  if (start({id, old.files, in_place ? id : elsewhere(id), {}}, end_of(id, old)))
    ++(in_place ? counts_.rollbacks : counts_.clones);
  may_pass_ = in_place && cluster_.system().clock().now() < older_requests_until_;
}

void mistakes::wipe_founder() {
  const auto first = first_members(scenario_.cluster);
  const auto id = first.nodes().begin()->first;
  if (first.nodes().size() != 1 || !may_replace(id)) return;
  TROUPE_EVENT(debug) << "SIM n" << id << " bootstraps a cluster again";
  cluster_.wipe(id);
  if (start({id, std::make_shared<storage::memory_env>(), id, first}, {})) ++counts_.founders;
}

// Replaces the member with one of another cluster, whose directory `prepare` makes from a copy.
bool mistakes::start_other_cluster(node_id id, std::string_view what, const preparation& prepare) {
  if (!copies_.contains(id) || !may_replace(id)) return false;
  const auto old = copies_.extract(id).mapped();
  const auto last = end_of(id, old);
  if (!prepare(*old.files)) return false;
  TROUPE_EVENT(debug) << "SIM " << what << " takes the address of n" << id;
  cluster_.wipe(id);
  return start({id, old.files, id, {}}, last, /*is_separate=*/true);
}

void mistakes::restore(node_id id) {
  const auto prepare = [&](storage::memory_env& files) {
    return recover(cluster_, id, files, cluster_.address(id)).ok();
  };
  if (start_other_cluster(id, "a restored cluster", prepare)) ++counts_.restores;
}

void mistakes::start_earlier_directory(node_id id) {
  const auto prepare = [&](storage::memory_env& files) {
    return make_earlier_directory(cluster_, id, files).ok();
  };
  if (start_other_cluster(id, "an earlier cluster", prepare)) ++counts_.earlier_clusters;
}

// The node must refuse this backup of another cluster: installing it breaks the invariants.
void mistakes::give_earlier_backup(node_id id) {
  const auto* replica = cluster_.replica_of(cluster_.main(), id);
  if (replica == nullptr || !replica->metrics().founding) return;
  TROUPE_EVENT(debug) << "SIM n" << id << " is given the backup of an earlier cluster";
  install_earlier_backup(cluster_, id, /*stream_has_founding=*/chance_.chance(0.5));
  ++counts_.earlier_clusters;
}

bool mistakes::start(const impostor::options& o, log_index last, bool is_separate) {
  auto started = impostor::start(cluster_, o);
  if (!started.ok()) {
    judge_.complain(started.status().ToString());
    return false;
  }
  impostor_ = *std::move(started);
  id_ = o.id;
  last_ = last;
  is_separate_ = is_separate;
  may_pass_ = false;
  return true;
}

void mistakes::observe() {
  if (!impostor_) return;
  const auto name = "an impostor of n" + std::to_string(id_.value);
  if (may_pass_ && impostor_->applied() > last_) return impostor_.reset();
  if (impostor_->applied() > last_) judge_.complain(name + " applies a command of the cluster");
  if (const auto why = impostor_->failure(); !why.empty()) {
    if (is_separate_ || why.find("refused for good") == std::string::npos)
      judge_.complain(name + " stops: " + why);
    ++counts_.refused;
    return impostor_.reset();
  }
  for (const auto leader : cluster_.leading()) {
    const auto* leading = cluster_.leadership_of(leader);
    if (leading == nullptr) continue;
    const auto& nodes = leading->members().nodes();
    // The operator who removes a node empties its directory.
    if (!nodes.contains(id_)) return impostor_.reset();
    if (nodes.at(id_).address == cluster_.address(elsewhere(id_)))
      judge_.complain(name + " has become the member");
  }
}

void mistakes::stop() {
  if (scenario_.replaces_lost_disks()) impostor_.reset();
}

}  // namespace troupe::sim
