#include "testing/groups/host.h"

#include "caf/send.hpp"
#include "proto/trace.h"
#include "testing/groups/fleet.h"
#include "testing/groups/watched_groups.h"

namespace troupe::sim {

// -- the process ----------------------------------------------------------------------------------

void host::start() {
  if (is_up() || !is_gone()) return;
  process_ = std::make_unique<process>();
  ++incarnation_;
  TROUPE_EVENT(debug) << "SIM n" << id_ << " is started, incarnation " << incarnation_;
  const auto started = try_to_start();
  fleet_.assign_new_actors(id_);
  if (started.ok()) return;
  if (!files_.power_is_off())
    fleet_.complain("n" + std::to_string(id_.value) + " cannot start: " + started.ToString());
  cut_power();
}

absl::Status host::try_to_start() {
  auto o = options();
  TROUPE_TRY_LET(o.storage, open_storage());
  fleet_.assign_new_actors({});
  TROUPE_TRY_LET(const auto handle, start_group_host(fleet_.system(), std::move(o)));
  process_->handle = handle;
  fleet_.net().join(id_, incarnation_, handle.server());
  return absl::OkStatus();
}

group_host_options host::options() {
  const auto& given = fleet_.options();
  group_host_options o;
  o.id = id_;
  o.address = address_of(id_);
  for (const auto id : fleet_.ids()) o.cluster[id] = address_of(id);
  o.timing = on_clock(given.timing, fleet_.chance().uniform(given.slowest, given.fastest));
  o.mode = given.mode;
  o.limits = given.limits;
  o.compaction = given.compaction;
  o.check_interval = given.check_interval;
  o.budgets = given.budgets;
  o.balance_leaders = given.balance_leaders;
  o.kinds = {make_kind()};
  o.seed = fleet_.chance().any() | 1;
  o.clock = wall_clock(true_time(fleet_.now()), fleet_.now());
  o.resolve = [this, at = endpoint{id_, incarnation_}](const server_actor&, node_id to,
                                                       const std::string&) {
    return fleet_.link(at, to);
  };
  return o;
}

// Each is called right after on_opened.
group_kind host::make_kind() {
  const auto make_machine = [this](const std::string& name) {
    const auto& given = fleet_.options();
    auto made = process_->replicas.at(id_of_group(name))->make_machine();
    made->pad_below(given.padding);
    made->remind_after(given.remind_after_ms);
    if (given.guest) made->host(given.guest(id_));
    return made;
  };
  const auto on_start = [this](const std::string& name, const raft& handle) {
    process_->replicas.at(id_of_group(name))->on_start(handle);
    process_->watched[handle.server().id()] = id_of_group(name);
  };
  return {kind, make_machine, on_start};
}

// The actors learn later that their process has ended, but nothing that they send arrives any more.
void host::end() {
  if (!is_up()) return;
  fleet_.net().leave(id_);
  process_->stalled = false;
  freeze(false);
  if (process_->handle) process_->handle->stop();
  process_ = nullptr;
  ++fleet_.counts().crashes;
}

void host::kill() {
  TROUPE_EVENT(debug) << "SIM n" << id_ << " is killed";
  if (files_.power_is_off()) return cut_power();
  end();
  files_.power_off_at(0);
  block_files();
}

void host::cut_power() {
  TROUPE_EVENT(debug) << "SIM n" << id_ << " loses its power";
  end();
  files_.crash(fleet_.chance().any());
  block_files();
}

void host::wipe() {
  cut_power();
  TROUPE_EVENT(debug) << "SIM n" << id_ << " loses its disk";
  ++disks_, ++fleet_.counts().wipes;
  records_.clear();
  for (const auto& [name, had] : std::exchange(directories_, {})) had->rules.on_wiped(id_);
}

void host::freeze(bool frozen) {
  if (!is_up()) return;
  process_->frozen = frozen;
  auto& steps = fleet_.steps();
  for (const auto actor : process_->actors) frozen ? steps.pause(actor) : steps.resume(actor);
  stall_disk(process_->stalled);
}

void host::adopt(caf::actor_id actor) {
  if (is_up()) process_->actors.push_back(actor);
}

void host::observe(caf::actor_id ran, std::string_view name) {
  if (!is_up()) return;
  if (process_->journal == 0 && name == "journal_writer") watch_journal(ran);
  // A log store may begin with a reset behind its snapshot, which it would repeat after a crash.
  // The judge counts that as a write, so it is committed at once.
  if (name == "log_store" && process_->watched.emplace(ran, group_id()).second)
    if (const auto storage = storage_.lock()) on_committed(storage->commit());
  const auto watched = process_->watched.find(ran);
  const auto group = watched == process_->watched.end() ? group_id() : watched->second;
  // After its server has exited, a replica's machine may still answer clients.
  if (const auto found = process_->replicas.find(group); found != process_->replicas.end()) {
    auto& r = *found->second;
    r.observe(ran);
    if (const auto leader = r.current_leader()) process_->watched[leader.id()] = group;
    fleet_.check(r.of());
  }
  if (process_->failed || files_.power_is_off()) cut_power();
}

// -- the disk -------------------------------------------------------------------------------------

// Otherwise the actors that are left would close the journal in good order.
void host::block_files() {
  const auto refuse = [](std::string_view, const std::string&) {
    return absl::AbortedError("its process has ended");
  };
  blocked_ = true;
  files_.set_fault(refuse);
  files_.set_read_fault(refuse);
  give_room();
}

storage::memory_env& host::files() {
  if (is_gone() && std::exchange(blocked_, false))
    files_.set_fault(nullptr), files_.set_read_fault(nullptr);
  return files_;
}

// With 0, a planned power cut does not come any more either.
void host::break_disk(double p) {
  if (!is_up()) return;
  if (p == 0) files_.power_off_at(0);
  files_.set_fault([this, p](std::string_view call, const std::string& path) {
    if (!fleet_.chance().chance(p)) return absl::OkStatus();
    return absl::UnavailableError(std::string(call) + " " + path + ": input/output error");
  });
}

void host::fill_disk() {
  if (is_up()) files_.set_capacity(files_.used() + fleet_.chance().below(4096));
}

void host::stall_disk(bool stalled) {
  if (!is_up()) return;
  process_->stalled = stalled;
  if (process_->journal == 0) return;
  auto& steps = fleet_.steps();
  stalled || process_->frozen ? steps.pause(process_->journal) : steps.resume(process_->journal);
}

// The journal syncs in its next step when nothing else waits in its mailbox.
void host::watch_journal(caf::actor_id journal) {
  process_->journal = journal;
  stall_disk(process_->stalled);
  if (sync_time_.second == duration(0)) return;
  fleet_.steps().slow_down(journal, [this, run = incarnation_](caf::scheduled_actor& actor) {
    const auto* next = actor.peek_at_next_mailbox_element();
    if (next == nullptr || !fleet_.net().alive({id_, run})) return duration(0);
    const auto& m = next->content();
    const bool syncs = m.match_elements<sync_now>() ||
                       ((m.match_elements<commit_journal>() || m.match_elements<probe_journal>()) &&
                        actor.mailbox().size() == 1);
    return syncs ? fleet_.chance().between(sync_time_.first, sync_time_.second) : duration(0);
  });
}

// -- the storage ----------------------------------------------------------------------------------

absl::StatusOr<std::shared_ptr<storage::group_storage>> host::open_storage() {
  storage::group_storage_options o;
  o.dir = dir();
  o.host = id_;
  o.salt = fleet_.chance().any();
  o.journal = fleet_.options().journal;
  o.segment = fleet_.options().segment_size;
  o.page = storage::memory_env::sector_size;
  TROUPE_TRY_LET(auto real, storage::open_groups(files(), o));
  storage_ = real;
  return std::make_shared<watched_groups>(
      std::move(real), watched_groups::events{std::bind_front(&host::on_recorded, this),
                                              std::bind_front(&host::on_opened, this),
                                              std::bind_front(&host::on_committed, this)});
}

// For its group, a replica that has ended is a node whose disk is lost.
void host::on_recorded(std::string_view bytes) {
  proto::Group record;
  if (!is_up() || !record.ParseFromString(std::string(bytes))) return;
  records_[record.name()] = record;
  if (record.state() == proto::Group::LIVE) return;
  process_->replicas.erase(id_of_group(record.name()));
  const auto had = directories_.extract(record.name());
  if (!had) return;
  had.mapped()->rules.on_wiped(id_);
  had.mapped()->replaced |= record.state() == proto::Group::REMOVED;
}

absl::Status host::on_opened(const std::string& name, storage::group_files& files) {
  if (!is_up()) return absl::AbortedError("its process has ended");
  auto& of = fleet_.find(name, records_.at(name).generation());
  process_->replicas.erase(of.id);
  if (!directories_.contains(name) && files.log->tail().last)
    of.rules.complain("a new replica has the entries of an old one");
  TROUPE_TRY_LET(auto log, watched_storage::open(files.log, id_, of.rules));
  log->defer_syncs();
  files.log = log;
  directories_[name] = &of;
  const auto others = [this, &of](node_id other) -> replica* {
    const auto* there = other ? fleet_.at(other).process_.get() : nullptr;
    if (there == nullptr || !there->replicas.contains(of.id)) return nullptr;
    auto* r = there->replicas.at(of.id).get();
    return &r->of() == &of ? r : nullptr;
  };
  process_->replicas[of.id] = std::make_unique<replica>(id_, of, log, others);
  return absl::OkStatus();
}

void host::on_committed(const absl::Status& status) {
  if (!is_up()) return;
  process_->failed |= !status.ok();
  if (!status.ok()) return;
  for (const auto& [group, r] : process_->replicas) r->on_commit();
}

// -- its replicas ---------------------------------------------------------------------------------

replica* host::find(group_id group) const {
  if (!is_up()) return nullptr;
  const auto found = process_->replicas.find(group);
  auto* r = found == process_->replicas.end() ? nullptr : found->second.get();
  return r != nullptr && r->has_started() && !r->has_exited() ? r : nullptr;
}

const proto::Group* host::record_of(const std::string& name) const {
  const auto found = records_.find(name);
  return found == records_.end() ? nullptr : &found->second;
}

void host::order(admin_command command, group_id group) {
  admin_request request{{}, std::move(command), std::chrono::seconds(1)};
  request.group = group;
  if (const auto server = fleet_.net().current(id_).server)
    caf::anon_send(server, std::move(request));
}

void host::order(const proto::HostRequest& request) {
  order(host_command{request.SerializeAsString()});
}

}  // namespace troupe::sim
