#include "testing/bank/entity_stores.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "actors/command_format.h"
#include "actors/entities/hosted_shard.h"
#include "actors/entities/store/fake_disk.h"
#include "actors/exactly_once.h"
#include "proto/trace.h"

namespace troupe::sim {
namespace {

// Nothing if the disk has failed, and its replica has not ended yet.
std::optional<state_digest> digest_of_replica(replica& r) try {
  const auto source = r.machine().begin_digest();
  std::optional<state_digest> digest;
  while (source && !digest) digest = source->next();
  return digest;
} catch (const machine_storage_failure&) {
  return std::nullopt;
}

}  // namespace

std::shared_ptr<machine> entity_stores::make_machine(const actor_description& shard) {
  // A replica needs a low rate to live until a snapshot, and a high one to fail as it loads one.
  constexpr std::array failure_rates{0.0005, 0.005, 0.02, 0.1};
  // These leave the cache of a shard room for 2, 10 and 300 small records.
  constexpr std::array memories{KiB(8), KiB(32), MiB(1)};
  const auto host =
      std::make_shared<entity_detail::shard_accounting>(entity_detail::program_of_shard(shard));
  if (chance_.chance(0.7)) {
    const auto disk = std::make_shared<entity_detail::fake_disk>();
    disk->fails = [this, rate = chance_.one_of(failure_rates)] { return fails(rate); };
    host->memory.use_disk(disk, entity_detail::program_of_shard(shard).shard_count(),
                          chance_.one_of(memories));
    // Such a limit would also refuse timers and calls.
    host->memory.add(/*records=*/0, /*others=*/-(int64_t{1} << 40));
  }
  return exactly_once(entity_detail::machine_of_shard(shard, "", host));
}

bool entity_stores::fails(double rate) {
  if (!where_ || where_->time.now() >= fail_until_ || !chance_.chance(rate)) return false;
  TROUPE_EVENT(debug) << "SIM the disk of the entities fails";
  return true;
}

void entity_stores::follow_faults() {
  if (where_ && where_->calm)
    fail_until_ = std::min(fail_until_, where_->time.now() + std::chrono::seconds(3));
}

bool entity_stores::have_settled() const {
  return where_ && where_->time.now() - std::chrono::milliseconds(500) > fail_until_;
}

void check_program_is_not_blamed(cluster& nodes, const group& g, node_id id) {
  const auto* r = nodes.at(id).last_replica(g.id);
  if (r == nullptr || !r->has_exited()) return;
  if (const auto m = r->metrics(); m.failure == raft_errc::machine_failed)
    nodes.complain("a good release has failed: " + m.failure_text);
}

void compare_digests(cluster& nodes) {
  for (const auto& g : nodes.groups()) {
    std::map<std::pair<log_index, uint64_t>, uint64_t> values;  // by index and scheme
    for (const auto id : nodes.up()) {
      auto* r = nodes.replica_of(g, id);
      const auto digest = r != nullptr ? digest_of_replica(*r) : std::nullopt;
      if (!digest) continue;
      const auto at = r->machine().reached();
      TROUPE_EVENT(debug) << "SIM " << g.name << " on n" << id << " has the digest "
                          << digest->value << " at " << at;
      if (values.try_emplace({at, digest->scheme}, digest->value).first->second != digest->value)
        nodes.complain("the replicas of " + g.name + " end with different digests");
    }
  }
}

}  // namespace troupe::sim
