#include "testing/simulator/cluster/impostor.h"

#include "actors/protocol/messages/membership_codec.h"
#include "caf/send.hpp"
#include "storage/offline/refound.h"
#include "storage/try.h"
#include "testing/simulator/cluster/host_site.h"
#include "testing/simulator/cluster/inside.h"

namespace troupe::sim {
namespace {

// Keeps the disk alive together with the storage on it, because actors still use the storage for
// some steps after their process has ended.
struct open_directory {
  std::shared_ptr<storage::memory_env> files;
  std::unique_ptr<storage::durable_storage> log;
  std::unique_ptr<storage::snapshot_store> snapshots;
};

// The impostor's ledger has no guest, so its replay cannot give the results that the copy recorded.
void accept_any_replay(node_config& config) { config.accept_replay = log_index(UINT64_MAX); }

}  // namespace

absl::StatusOr<std::unique_ptr<impostor>> impostor::start(cluster& c, const options& o) {
  auto made = std::unique_ptr<impostor>(new impostor(c.net(), o.place));
  made->machine_ = std::make_shared<ledger>(nullptr);
  made->machine_->support(c.machine_of(o.id).supported_versions());
  const auto at = c.net().reserve_for_impostor(o.place);
  TROUPE_TRY(c.options().hosts ? made->start_as_host(c, o, at) : made->start_as_node(c, o, at));
  return made;
}

absl::Status impostor::start_as_node(cluster& c, const options& o, const endpoint& at) {
  const auto dir = std::make_shared<open_directory>();
  dir->files = o.files;
  const auto how = c.storage_options(o.id);
  TROUPE_TRY_LET(dir->log, storage::durable_storage::open(*o.files, how));
  TROUPE_TRY_LET(dir->snapshots,
                 storage::snapshot_store::open(*o.files, storage::snapshots_of(how.dir)));
  auto node = c.at(o.id).options_at(at);
  node.storage = {dir, dir->log.get()};
  node.snapshots = {dir, dir->snapshots.get()};
  node.machine = machine_;
  node.genesis = o.genesis;
  accept_any_replay(node);
  TROUPE_TRY_LET(handle_, start_node(c.system(), std::move(node)));
  c.net().join_as_impostor(at, handle_->server());
  return absl::OkStatus();
}

absl::Status impostor::start_as_host(cluster& c, const options& o, const endpoint& at) {
  auto& original = c.host_at(o.id);
  auto host = original.host_options_at(at);
  accept_any_replay(host);
  c.keep_disk(o.files);
  TROUPE_TRY_LET(host.storage, storage::open_groups(*o.files, original.storage_options()));
  const auto on_start = [weak = std::weak_ptr(self_)](const std::string&, const raft& replica) {
    if (const auto self = weak.lock()) (*self)->handle_ = replica;
  };
  host.kinds = {{host_site::main_kind, [m = machine_](const std::string&) { return m; }, on_start}};
  TROUPE_TRY_LET(host_, start_group_host(c.system(), std::move(host)));
  c.net().join_as_impostor(at, host_->server());
  if (o.genesis.empty()) return absl::OkStatus();
  const host_command order{start_order(c.main(), o.genesis).SerializeAsString()};
  caf::anon_send(host_->server(), admin_request{{}, order});
  return absl::OkStatus();
}

impostor::~impostor() {
  if (!host_ && !handle_) return;
  net_.leave(place_);
  if (host_)
    host_->stop();
  else
    caf::anon_send_exit(handle_->server(), caf::exit_reason::kill);
}

std::string impostor::failure() const {
  return handle_ && has_ended(handle_->server()) ? handle_->metrics().failure_text : "";
}

std::optional<log_id> end_of_log(const cluster& c, node_id id, storage::memory_env files) {
  const auto log = storage::durable_storage::open(files, c.storage_options(id));
  if (!log.ok()) return std::nullopt;
  return std::max((*log)->tail().last, (*log)->lost().value_or(storage::lost_entries{}).last);
}

absl::Status recover(const cluster& c, node_id id, storage::memory_env& files,
                     const std::string& address) {
  const auto how = c.storage_options(id);
  TROUPE_TRY_LET(const auto old, storage::durable_storage::open(files, how));
  constexpr uint64_t far_above = uint64_t{1} << 40;
  const auto alone = core::membership::of_majority({{id, address}});
  storage::refounding next;
  next.incarnation = far_above + id.value;
  next.first = first_batch({alone.configs(), {{id, core::member{address, next.incarnation}}}});
  next.leader = {term(far_above), id};
  next.seed_end = log_index(far_above);
  return storage::refound(files, *old, how.dir, next, how.log);
}

}  // namespace troupe::sim
