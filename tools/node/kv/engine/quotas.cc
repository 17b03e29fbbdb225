#include "tools/node/kv/engine/quotas.h"

#include <algorithm>
#include <set>

#include "tools/node/kv/format/plain_bytes.h"

namespace troupe::kv {

std::string quotas::entry_for(node_id node, const node_limits& limits,
                              std::span<const node_id> members) {
  std::string ids, bytes;
  for (const node_id& id : members) ids += as_bytes(id.value);
  const std::string_view args[] = {as_bytes(node.value), as_bytes(limits), ids};
  kv::encode(op::limits, 0, args, bytes);
  return bytes;
}

bool quotas::apply(arguments args) {
  const node_id node(static_cast<uint64_t>(args.take_number()));
  if (!add(node, args.take())) return false;
  std::set<uint64_t> members;
  for (auto ids = args.take(); ids.size() >= sizeof node; ids.remove_prefix(sizeof node))
    members.insert(from_bytes<uint64_t>(ids.substr(0, sizeof node)).value_or(0));
  std::erase_if(by_node_, [&](const auto& own) { return !members.contains(own.first.value); });
  for (const uint64_t id : members) by_node_.try_emplace(node_id(id), unannounced);
  combine();
  return true;
}

bool quotas::add(node_id node, std::string_view limits) {
  const auto own = from_bytes<node_limits>(limits);
  if (!own || own->policy > eviction::allkeys_random ||
      own->command_budget < node_limits::min_budget ||
      own->command_budget > node_limits::max_budget)
    return false;
  by_node_[node] = *own;
  return true;
}

void quotas::combine() {
  effective_ = by_node_.empty() ? node_limits() : by_node_.begin()->second;
  for (const auto& [node, own] : by_node_) {
    if (effective_.maxmemory == 0 || (own.maxmemory != 0 && own.maxmemory < effective_.maxmemory))
      effective_.maxmemory = own.maxmemory;
    effective_.policy = std::min(effective_.policy, own.policy);
    effective_.command_budget = std::min(effective_.command_budget, own.command_budget);
  }
}

std::string quotas::encode() const {
  std::string bytes;
  for (const auto& [node, own] : by_node_) {
    const std::string_view args[] = {as_bytes(node.value), as_bytes(own)};
    append_arguments(args, bytes);
  }
  return bytes;
}

bool quotas::restore(std::string_view bytes) {
  by_node_.clear();
  for (arguments rest(bytes); !rest.done();) {
    const node_id node(static_cast<uint64_t>(rest.take_number()));
    if (!add(node, rest.take())) return false;
  }
  combine();
  return true;
}

}  // namespace troupe::kv
