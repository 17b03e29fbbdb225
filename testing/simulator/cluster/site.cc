#include "testing/simulator/cluster/site.h"

#include <algorithm>

#include "actors/protocol/server/server.h"
#include "proto/trace.h"
#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

// -- the process ----------------------------------------------------------------------------------

node_options site::options_at(const endpoint& at) {
  const auto& given = cluster_.options();
  auto& chance = cluster_.chance();
  node_options o;
  o.id = id_;
  o.timing = on_clock(timing_.value_or(given.timing), chance.uniform(given.slowest, given.fastest));
  o.mode = given.mode;
  o.leader_restore = given.leader_restore;
  o.limits = given.limits;
  o.storage_blocks = false;
  o.compaction = given.compaction;
  o.check_interval = given.check_interval;
  const auto error = given.clock_errors_ms.find(id_);
  const auto now = cluster_.now();
  o.clock = wall_clock(
      true_time(now) +
          static_cast<uint64_t>(error == given.clock_errors_ms.end() ? 0 : error->second),
      now, [jumps = jumps_] { return *jumps; });
  o.resolve = [this, at](const server_actor&, node_id to, const std::string& address) {
    return cluster_.dial(at, to, address);
  };
  o.address = cluster_.address(at.id);
  o.seed = chance.any() | 1;
  return o;
}

void site::start() {
  if (is_off_ || !is_gone() || cluster_.net().current(id_).is_impostor) return;
  *jumps_ = {};
  is_up_ = true;
  cluster_.assign_new_actors({});
  watch_reads();
  const auto failed_reads = read_errors_ + bad_block_reads();
  const auto started = launch();
  cluster_.assign_new_actors(id_);
  TROUPE_EVENT(debug) << "SIM n" << id_ << " is started, incarnation " << run_ << ": " << started;
  if (started.ok()) return;
  if (!files_->power_is_off() && read_errors_ + bad_block_reads() == failed_reads)
    cluster_.complain("n" + std::to_string(id_.value) + " cannot start: " + started.ToString());
  cut_power();
}

// The actors learn later that their process has ended, but nothing that they send arrives any more.
void site::end() {
  if (!is_up_) return;
  cluster_.net().leave(id_);
  is_stalled_ = false;
  machine_actor_ = 0;
  freeze(false);
  stop();
  while (!replicas_.empty()) drop_replica(replicas_.begin()->first);
  watched_.clear();
  actors_.clear();
  disk_actor_ = 0;
  is_up_ = false;
}

void site::kill() {
  TROUPE_EVENT(debug) << "SIM n" << id_ << " is killed";
  if (files_->power_is_off()) return cut_power();
  end();
  files_->set_fault(nullptr);
  give_room();
}

void site::cut_power() {
  TROUPE_EVENT(debug) << "SIM n" << id_ << " loses its power";
  end();
  give_room();
  files_->crash(cluster_.chance().any());
}

void site::cut_power_soon() { files_->power_off_at(cluster_.chance().between(1, 12)); }

// A service manager usually restarts the process without a reboot. The page cache may then still
// hold pages that the disk has lost.
void site::exit_after_disk_failure() {
  if (cluster_.chance().chance(0.7))
    kill();
  else
    cut_power();
}

void site::wipe() {
  TROUPE_EVENT(debug) << "SIM n" << id_ << " loses its disk";
  end();
  lost_disks_.push_back(replace_disk(std::make_unique<storage::memory_env>()));
  ++disks_;
  sync_time_ = {};
  left_ = {};
  on_wiped();
}

void site::freeze(bool frozen) {
  is_frozen_ = frozen && is_up_;
  freezes_ += is_frozen_ ? 1 : 0;
  for (const auto actor : actors_) set_paused(actor, is_frozen_);
  apply_pauses();
}

void site::hang_machine(bool hangs) {
  machine_hangs_ = hangs;
  apply_pauses();
}

void site::set_paused(caf::actor_id actor, bool is_paused) {
  if (is_paused)
    cluster_.steps().pause(actor);
  else
    cluster_.steps().resume(actor);
}

void site::apply_pauses() {
  if (disk_actor_ != 0) set_paused(disk_actor_, is_stalled_ || is_frozen_);
  if (machine_actor_ != 0) set_paused(machine_actor_, machine_hangs_ || is_frozen_);
}

void site::adopt(caf::actor_id actor) {
  if (is_up_) actors_.push_back(actor);
}

bool site::runs(caf::actor_id actor) const { return std::ranges::binary_search(actors_, actor); }

void site::observe(caf::actor_id ran, std::string_view name) {
  if (!is_up_) return;
  const auto watched = watched_.find(ran);
  // After its server has exited, a replica's machine may still answer clients.
  if (auto* r = watched == watched_.end() ? nullptr : last_replica(watched->second)) {
    r->observe(ran);
    if (const auto leader = r->current_leader()) watched_[leader.id()] = r->of().id;
    if (const auto* s = r->inner(); s != nullptr && r->of().is_main())
      if (std::exchange(machine_actor_, s->machine().id()) != s->machine().id()) apply_pauses();
    cluster_.check(r->of());
  }
  if (!after_step(ran, name)) exit_after_disk_failure();
}

// -- the disk -------------------------------------------------------------------------------------

std::unique_ptr<storage::memory_env> site::replace_disk(std::unique_ptr<storage::memory_env> with) {
  files_.swap(with);
  give_room();
  return with;
}

std::unique_ptr<storage::memory_env> site::abandon_disk() {
  const bool has_power = !files_->power_is_off();
  auto old = replace_disk(std::make_unique<storage::memory_env>(*files_));
  const auto refuse = [](std::string_view, const std::string&) {
    return absl::AbortedError("its process has ended");
  };
  old->set_fault(refuse);
  old->set_read_fault(refuse);
  if (!has_power) files_->crash(cluster_.chance().any());
  return old;
}

std::shared_ptr<storage::memory_env> site::copy_disk() {
  auto copy = std::make_shared<storage::memory_env>(*files_);
  copy->crash(cluster_.chance().any());
  copy->mend_sectors([](const std::string&) { return true; });
  return copy;
}

// A probability of 0 also cancels a power cut that cut_power_soon() has planned.
void site::break_disk(double p) {
  if (p == 0) files_->power_off_at(0);
  files_->set_fault([this, p](std::string_view call, const std::string& path) {
    if (!cluster_.chance().chance(p)) return absl::OkStatus();
    return absl::UnavailableError(std::string(call) + " " + path + ": input/output error");
  });
}

void site::fail_read(uint64_t n) {
  reads_to_error_ = n;
  watch_reads();
}

void site::watch_reads() {
  files_->set_read_fault([this](std::string_view call, const std::string& path) {
    if (reads_to_error_ == 0 || --reads_to_error_ != 0) return absl::OkStatus();
    ++read_errors_;
    TROUPE_EVENT(debug) << "SIM " << call << " " << path << " fails at n" << id_;
    return absl::UnknownError(std::string(call) + " " + path + ": Input/output error");
  });
}

uint64_t site::bad_block_reads() const {
  uint64_t sum = files_->bad_reads();
  for (const auto& lost : lost_disks_) sum += lost->bad_reads();
  return sum;
}

void site::rescue_bad_blocks() {
  files_->mend_sectors(
      [](const std::string& path) { return path.find("/snapshots/") == std::string::npos; });
}

void site::stall_disk(bool stalled) {
  is_stalled_ = stalled && is_up_;
  apply_pauses();
}

void site::slow_disk(duration least, duration most) {
  sync_time_ = {least, most};
  set_disk_actor(std::exchange(disk_actor_, 0));
}

void site::set_disk_actor(caf::actor_id actor) {
  if (std::exchange(disk_actor_, actor) == actor) return;
  apply_pauses();
  if (sync_time_.second == duration(0)) return;
  cluster_.steps().slow_down(actor, [this, takes = sync_time_](caf::scheduled_actor& self) {
    return syncs_next(self) ? cluster_.chance().between(takes.first, takes.second) : duration(0);
  });
}

void site::limit_disk(byte_count size) {
  disk_size_ = size;
  give_room();
}

void site::fill_disk() {
  files_->set_capacity(std::min(files_->used() + cluster_.chance().below(4096), disk_size_.value));
}

// -- its replicas ---------------------------------------------------------------------------------

replica* site::last_replica(group_id group) const {
  const auto found = replicas_.find(group);
  return found == replicas_.end() ? nullptr : found->second.get();
}

replica* site::find(group_id group) const {
  auto* r = last_replica(group);
  return r != nullptr && r->has_started() && !r->has_exited() ? r : nullptr;
}

replica& site::add_replica(group& of, const std::shared_ptr<watched_storage>& log) {
  const auto others = [this, &of](node_id other) -> replica* {
    auto* r = cluster_.has(other) ? cluster_.at(other).last_replica(of.id) : nullptr;
    return r != nullptr && &r->of() == &of ? r : nullptr;
  };
  return *(replicas_[of.id] = std::make_unique<replica>(id_, of, log, others));
}

std::shared_ptr<ledger> site::make_machine(replica& of) {
  const auto& given = cluster_.options();
  auto made = of.make_machine(given.state_size);
  if (of.of().is_main()) machine_ = made;
  if (of.of().is_main() && given.machines_on_disk) made->keep(left_);
  made->pad_below(given.padding);
  made->remind_after(given.remind_after_ms);
  if (given.guest) made->host(given.guest(id_));
  return made;
}

void site::on_started(replica& r, const raft& handle) {
  r.on_start(handle);
  watched_[handle.server().id()] = r.of().id;
}

void site::drop_replica(group_id group) {
  const auto dropped = replicas_.extract(group);
  if (!dropped || !dropped.mapped()->of().is_main()) return;
  const auto& past = machine_->past();
  if (!past.empty()) left_ = past[cluster_.chance().below(past.size())];
}

}  // namespace troupe::sim
