#include "testing/bank/side_shards.h"

#include "actors/entities/program/keys.h"
#include "actors/programs/effects/call_courier.h"
#include "actors/replicated/couriers.h"
#include "storage/try.h"

namespace troupe::sim {

absl::Status side_shards::begin_life(cluster& beside, const actor_description& program,
                                     const backup& from) {
  remove();
  const auto on_start = [this](raft node) { nodes_.push_back(std::move(node)); };
  for (const auto& files : from)
    TROUPE_TRY(shards_.emplace_back(beside, program, on_start).begin_life(files));
  for (auto& node : nodes_) {
    for (size_t i = 0; i < shards_.size(); ++i)
      node.extension<call_targets>().add(entity_detail::group_of_shard(i),
                                         [to = server(i)] { return std::vector{to}; });
    attach_couriers(beside.system(), node, program, nullptr);
  }
  return absl::OkStatus();
}

side_shards::backup side_shards::take_backup() const {
  backup all;
  for (const auto& shard : shards_) all.push_back(shard.take_backup());
  return all;
}

void side_shards::remove() {
  for (auto& shard : shards_) shard.remove();
  shards_.clear();
  nodes_.clear();
}

}  // namespace troupe::sim
