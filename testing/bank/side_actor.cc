#include "testing/bank/side_actor.h"

#include "actors/node.h"
#include "actors/operations/join/new_cluster.h"
#include "actors/programs/description/own_request.h"
#include "caf/send.hpp"
#include "storage/try.h"
#include "testing/bank/deployment.h"

namespace troupe::sim {
namespace {

constexpr node_id sole_member(1);
constexpr char side_address[] = "beside:1";

}  // namespace

side_actor::backup side_actor::take_backup() const {
  auto copy = std::make_shared<storage::memory_env>(*files_);
  copy->crash(cluster_.chance().any());
  return copy;
}

void side_actor::remove() {
  if (node_) node_->stop();
  node_.reset();
}

absl::Status side_actor::begin_life(const backup& from) {
  remove();
  born_at_ = cluster_.now();
  files_ =
      from ? std::make_shared<storage::memory_env>(*from) : std::make_shared<storage::memory_env>();
  cluster_.keep_disk(files_);
  auto how = cluster_.storage_options(sole_member);
  how.incarnation = cluster_.chance().any() | 1;
  if (from) {
    // The files that an earlier recovery has kept, if any, are in the way.
    files_->rename(how.dir + ".before-recovery", "old-" + std::to_string(how.incarnation))
        .IgnoreError();
    // As `ctl recover` does, the new log begins at the time in microseconds.
    TROUPE_TRY_LET(const auto old, storage::durable_storage::open(*files_, how));
    const auto plan = plan_new_cluster(sole_member, side_address, old->saved_vote().leader.in,
                                       log_index(true_time(born_at_).value * 1000), how.incarnation,
                                       cluster_version::newest);
    TROUPE_TRY(storage::refound(*files_, *old, how.dir, plan, how.log));
  }
  node_options o;
  o.id = sole_member;
  o.address = side_address;
  TROUPE_TRY_LET(o.storage, storage::durable_storage::open(*files_, how));
  TROUPE_TRY_LET(o.snapshots,
                 storage::snapshot_store::open(*files_, storage::snapshots_of(how.dir)));
  o.storage_blocks = false;
  o.compaction = cluster_.options().compaction;
  o.machine = machine_with_sessions(program_);
  o.resolve = [](const server_actor&, node_id, const std::string&) { return peer_actor(); };
  o.clock = wall_clock(true_time(born_at_), born_at_);
  o.seed = cluster_.chance().any() | 1;
  if (!from) o.genesis = core::membership::of_majority({{sole_member, side_address}});
  TROUPE_TRY_LET(const auto node, start_node(cluster_.system(), std::move(o)));
  node_ = node;
  server_ = node.server();
  if (from)
    node_->on_cluster_leader_change([to = server_](leader_id, leader_id now) {
      if (now.node) caf::anon_send(to, propose{{}, only({own_request::set_held{0}})});
    });
  on_start_(node);
  return absl::OkStatus();
}

}  // namespace troupe::sim
