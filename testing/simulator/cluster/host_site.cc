#include "testing/simulator/cluster/host_site.h"

#include "actors/hosts/last_announcement.h"
#include "actors/protocol/messages/membership_proto.h"
#include "caf/send.hpp"
#include "proto/check.h"
#include "proto/trace.h"
#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/cluster/rot.h"
#include "testing/simulator/cluster/virtual_threads.h"
#include "testing/simulator/cluster/watched_groups.h"

namespace troupe::sim {

// -- the process ----------------------------------------------------------------------------------

// The option `cluster` lists the hosts' original addresses, even if hosts have moved since.
group_host_options host_site::host_options_at(const endpoint& at) {
  const auto node = options_at(at);
  group_host_options o{static_cast<const node_config&>(node)};
  o.id = id_;
  o.address = node.address;
  for (const auto id : cluster_.ids()) o.cluster[id] = address_of(id);
  o.resolve = node.resolve;
  o.budgets = cluster_.options().budgets;
  o.balance_leaders = cluster_.options().balance_leaders;
  o.seed = node.seed;
  o.clock = node.clock;
  return o;
}

absl::Status host_site::launch() {
  has_failed_ = false;
  const auto at = next_run();
  auto o = host_options_at(at);
  o.kinds = {kind_named(kind), kind_named(main_kind)};
  if (cluster_.options().is_managed()) {
    // A new host takes its cluster only from those that it names, so it gets their current
    // addresses.
    if (records_.empty())
      for (const auto id : members_of(cluster_options::first_hosts).voters())
        named_[id] = cluster_.address(id);
    o.cluster = named_;
    o.management = {.is_on = true,
                    .zone = cluster_.options().zones.at(id_),
                    .replace_after = std::chrono::seconds(1)};
    o.simulated_threads = threads_ = std::make_shared<virtual_threads>(cluster_.system());
  }
  TROUPE_TRY_LET(o.storage, open_storage(at));
  TROUPE_TRY_LET(const auto handle, start_group_host(cluster_.system(), std::move(o)));
  handle_ = handle;
  is_rotten_ = false;
  cluster_.net().join(id_, at.incarnation, handle.server());
  order_main_replica();
  return absl::OkStatus();
}

// The host calls a kind's functions right after on_opened(), so last_replica() is the replica that
// they are called for.
group_kind host_site::kind_named(const char* name) {
  const auto make = [this](const std::string& group) {
    return make_machine(*last_replica(id_of_group(group)));
  };
  const auto on_start = [this](const std::string& group, const raft& handle) {
    on_started(*last_replica(id_of_group(group)), handle);
  };
  return {.name = name, .make_machine = make, .on_start = on_start, .replicas = 3};
}

// The remaining actors would close the journal cleanly, which a killed process cannot do. So they
// are left with an abandoned disk, on which every call fails.
void host_site::stop() {
  if (threads_) std::exchange(threads_, nullptr)->kill();
  if (handle_) handle_->stop();
  handle_.reset();
  log_stores_.clear();
  logs_.clear();
  std::erase_if(ended_, [](const auto& disk) { return disk.first.expired(); });
  ended_.emplace_back(storage_, abandon_disk());
}

bool host_site::after_step(caf::actor_id ran, std::string_view name) {
  if (name == "journal_writer") set_disk_actor(ran);
  // A new log store may first reset its log to the end of its snapshot, and would repeat that after
  // a crash. The judge counts the reset as a write, so the journal is committed at once.
  if (name == "log_store" && log_stores_.insert(ran).second)
    if (const auto storage = storage_.lock()) on_committed(storage->commit());
  return !has_failed_;
}

// The journal writer syncs when told to, or at a commit or probe if no other message is waiting.
bool host_site::syncs_next(caf::scheduled_actor& disk_actor) const {
  const auto* next = disk_actor.peek_at_next_mailbox_element();
  if (next == nullptr) return false;
  const auto& m = next->content();
  const bool commits = m.match_elements<commit_journal>() || m.match_elements<probe_journal>();
  return m.match_elements<sync_now>() || (commits && disk_actor.mailbox().size() == 1);
}

// -- the disk -------------------------------------------------------------------------------------

storage::group_storage_options host_site::storage_options() {
  storage::group_storage_options o;
  o.dir = dir();
  o.host = id_;
  o.salt = cluster_.chance().any();
  o.journal = cluster_.options().journal;
  o.segment = cluster_.options().segment_size;
  o.page = storage::memory_sector_size;
  if (id_.value % 2 == 0) o.large_append = byte_count(4500);  // more than the header of a segment
  return o;
}

// Closing the storage moves the journal into the groups' files.
std::shared_ptr<storage::memory_env> host_site::copy_disk() {
  auto copy = site::copy_disk();
  storage::open_groups(*copy, storage_options()).IgnoreError();
  return copy;
}

bool host_site::rot_shared_files(bool is_unreadable) {
  if (is_rotten_) return false;
  cut_power();
  const auto opened = files().open(dir() + "/journal", storage::open_mode::existing);
  if (!opened.ok()) return false;
  auto& file = **opened;
  const auto at = cluster_.chance().below(*file.size());
  auto byte = *file.read(at, 1);
  if (byte.empty()) return false;
  byte[0] = static_cast<char>(~byte[0]);
  if (is_unreadable)
    files().spoil_sector(file.path(), at, any_sector_fault(cluster_.chance()));
  else
    TROUPE_CHECK(file.write(at, byte).ok() && file.sync().ok(), "the disk works");
  TROUPE_EVENT(debug) << "SIM the journal of n" << id_ << " is corrupt at " << at;
  return is_rotten_ = true;
}

void host_site::on_wiped() {
  records_.clear();
  for (const auto& [name, had] : std::exchange(directories_, {})) had->rules.on_wiped(id_);
}

// -- the storage ----------------------------------------------------------------------------------

absl::StatusOr<std::shared_ptr<storage::group_storage>> host_site::open_storage(
    const endpoint& at) {
  TROUPE_TRY_LET(auto real, storage::open_groups(files(), storage_options()));
  storage_ = real;
  watched_groups::events on;
  on.recorded = [this, at](std::string_view record) {
    if (is_running(at)) on_recorded(record);
  };
  on.opened = [this, at](const std::string& name, storage::group_files& files) {
    return is_running(at) ? on_opened(name, files) : absl::AbortedError("its process has ended");
  };
  on.committed = [this, at](const absl::Status& status) {
    if (is_running(at)) on_committed(status);
  };
  return std::make_shared<watched_groups>(std::move(real), std::move(on));
}

// Called when a catalog record is durable. To the group's judge, a replica whose record is no
// longer LIVE is a node that has lost its disk.
void host_site::on_recorded(std::string_view bytes) {
  proto::Group record;
  if (!record.ParseFromString(std::string(bytes))) return;
  records_[record.name()] = record;
  if (record.state() == proto::Group::LIVE) return;
  drop_replica(id_of_group(record.name()));
  const auto had = directories_.extract(record.name());
  if (!had) return;
  had.mapped()->rules.on_wiped(id_);
  had.mapped()->replaced |= record.state() == proto::Group::REMOVED;
}

absl::Status host_site::on_opened(const std::string& name, storage::group_files& files) {
  if (name == system_group) return absl::OkStatus();  // it has no ledger, and so no judge
  auto& of = cluster_.find(name, records_.at(name).generation());
  // Opening a log commits what its last replica wrote.
  if (auto* last = last_replica(of.id)) last->on_commit();
  drop_replica(of.id);
  if (!directories_.contains(name) && files.log->tail().last)
    of.rules.complain("a new replica has the entries of an old one");
  TROUPE_TRY_LET(auto log, watched_storage::open(files.log, id_, of.rules));
  log->defer_syncs();
  files.log = {log.get(), [log](storage::log_storage*) { log->close(); }};
  logs_[name] = log;
  directories_[name] = &of;
  add_replica(of, log);
  return absl::OkStatus();
}

void host_site::on_committed(const absl::Status& status) {
  has_failed_ |= !status.ok();
  if (!status.ok()) return;
  for (const auto& [group, r] : replicas()) r->on_commit();
}

// -- orders ---------------------------------------------------------------------------------------

const proto::Group* host_site::record_of(const std::string& name) const {
  const auto found = records_.find(name);
  return found == records_.end() ? nullptr : &found->second;
}

void host_site::order(admin_command command, group_id group) {
  admin_request request{{}, std::move(command), std::chrono::seconds(1)};
  request.group = group;
  if (handle_) caf::anon_send(handle_->server(), std::move(request));
}

void host_site::order(const proto::HostRequest& request) {
  order(host_command{request.SerializeAsString()});
}

void host_site::order_main_replica() {
  if (!cluster_.has_main() || cluster_.options().is_managed()) return;
  const auto* record = record_of(cluster_.main().name);
  if (record == nullptr || record->state() != proto::Group::LIVE)
    order(start_order(cluster_.main(), cluster_.genesis_of(id_)));
}

proto::HostRequest start_order(const group& g, const core::membership& first) {
  proto::HostRequest request;
  auto& record = *request.mutable_start();
  record.set_name(g.name);
  record.set_kind(g.is_main() ? host_site::main_kind : host_site::kind);
  record.set_generation(g.generation);
  if (!first.empty()) *record.mutable_first() = to_proto(first);
  return request;
}

}  // namespace troupe::sim
