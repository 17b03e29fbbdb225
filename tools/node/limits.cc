#include "tools/node/limits.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/flags/flag.h"
#include "absl/strings/ascii.h"
#include "proto/trace.h"
#include "tools/flags/flags.h"
#include "tools/flags/values.h"
#include "tools/node/kv/engine/context.h"

ABSL_FLAG(std::optional<troupe::tools::byte_size>, maxmemory, std::nullopt,
          "limit on the size of the data; above it, writes that add data get OOM; 0: no limit; if "
          "not set: max(0.6 * M - 384MiB, M / 8), where M is the memory that the host, cgroup and "
          "rlimit allow, or no limit with --machine=rocksdb");
ABSL_FLAG(std::string, maxmemory_policy, "noeviction",
          "keys to evict at --maxmemory: noeviction, volatile-ttl or allkeys-random");
ABSL_FLAG(
    troupe::tools::byte_size, command_budget,
    {troupe::byte_count(troupe::kv::node_limits().command_budget)},
    "memory that one command or transaction may take, which also bounds its work; by default at "
    "most an eighth of the node's memory");

namespace troupe::tools {

// The rest is for the allocator, snapshots, the log, replies and one command. Whole MiB, so that
// the value is the same after a reboot.
kv::node_limits default_limits(uint64_t memory, bool on_rocksdb) {
  const uint64_t mib = memory >> 20, share = mib / 5 * 3;
  kv::node_limits limits;
  if (!on_rocksdb)
    limits.maxmemory = std::max({share - std::min<uint64_t>(share, 384), mib / 8, uint64_t{1}})
                       << 20;
  limits.command_budget =
      std::clamp(mib / 8 << 20, kv::node_limits::min_budget, limits.command_budget);
  return limits;
}

absl::StatusOr<kv::node_limits> read_limits(uint64_t nodes_in_process, bool on_rocksdb) {
  auto limits =
      default_limits(memory_of_process() / std::max<uint64_t>(1, nodes_in_process), on_rocksdb);
  if (const auto given = absl::GetFlag(FLAGS_maxmemory)) limits.maxmemory = given->bytes.value;
  if (is_given("command_budget"))
    limits.command_budget = absl::GetFlag(FLAGS_command_budget).bytes.value;
  if (limits.command_budget < kv::node_limits::min_budget ||
      limits.command_budget > kv::node_limits::max_budget)
    return absl::InvalidArgumentError("--command_budget: must be from 1 MiB to 1 TiB");
  const auto policy =
      absl::AsciiStrToLower(absl::StripAsciiWhitespace(absl::GetFlag(FLAGS_maxmemory_policy)));
  const auto* named = std::ranges::find(kv::eviction_names, policy);
  if (named == std::end(kv::eviction_names))
    return absl::InvalidArgumentError(
        "--maxmemory_policy: must be noeviction, volatile-ttl or allkeys-random");
  limits.policy = static_cast<kv::eviction>(named - std::begin(kv::eviction_names));
  return limits;
}

void limits_announcer::log_if_changed(const std::map<node_id, kv::node_limits>& by_node) {
  const std::lock_guard lock(mutex_);
  for (const auto& [id, limits] : by_node)
    if (limits != kv::quotas::unannounced && (!shown_.contains(id) || shown_[id] != limits))
      TROUPE_EVENT(info) << "limits of node " << id.value << ": --maxmemory=" << limits.maxmemory
                         << " --maxmemory_policy="
                         << kv::eviction_names[static_cast<size_t>(limits.policy)]
                         << " --command_budget=" << limits.command_budget;
  shown_ = by_node;
}

// A machine that is behind would show limits that the log has changed since.
void limits_announcer::look(raft& node) {
  const metrics m = node.metrics();
  const bool caught_up =
      m.leader && m.recovered() && m.applied >= committed_.exchange(m.cluster_committed);
  if (!caught_up || !m.members.contains(m.id)) return;
  const auto logged = gauge_->by_node();
  log_if_changed(logged);
  const auto own = logged.find(m.id);
  const auto is_member = [&](const auto& entry) { return m.members.contains(entry.first); };
  // Among members that have no entry at all, the defaults hold.
  const bool is_logged =
      own != logged.end() ? own->second == own_ : logged.empty() && own_ == kv::node_limits();
  if ((is_logged && std::ranges::all_of(logged, is_member)) || writing_.exchange(true)) return;
  std::vector<node_id> members;
  for (const auto& [id, member] : m.members.nodes()) members.push_back(id);
  node.write(kv::quotas::entry_for(m.id, own_, members),
             [me = shared_from_this()](const answer&) { me->writing_ = false; },
             {.frees_space = true});
}

}  // namespace troupe::tools
