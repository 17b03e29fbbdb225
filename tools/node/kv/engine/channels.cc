#include "tools/node/kv/engine/channels.h"

#include <algorithm>
#include <vector>

namespace troupe::kv {
namespace {

constexpr size_t node_bytes = sizeof(node_id);
constexpr uint64_t most_missed = 3;

// A lease is its end, and how many renewals were missed before.
uint64_t lease_of(log_time now, uint64_t missed) {
  return (now.value + channels::lease_ms) * most_missed + missed;
}
log_time end_of_lease(uint64_t lease) { return log_time(lease / most_missed); }

}  // namespace

bool channels::declare(arguments args, bool is_complete, log_time now) {
  const std::string node(args.take());
  if (!is_complete && !nodes_.contains(node)) return false;
  if (is_complete) forget(node);
  set(node, lease_of(now, 0));
  while (!args.done()) {
    const auto key = node + std::string(args.take());
    const auto clients = static_cast<uint32_t>(args.take_number());
    if (key != node) set(key, clients);
  }
  return true;
}

// 0 removes the record.
void channels::set(const std::string& key, uint64_t number) {
  const uint64_t before = std::exchange(records_[key], number);
  if (number == 0) records_.erase(key);
  if (on_change_) on_change_(key);
  const auto topic = key.substr(node_bytes);
  if (topic.empty()) {
    if (number == 0)
      nodes_.erase(key);
    else
      nodes_.insert(key);
  } else if ((totals_[topic] += number - before) == 0)
    totals_.erase(topic);
}

void channels::forget(const std::string& node) {
  for (auto at = records_.lower_bound(node); at != records_.end() && at->first.starts_with(node);)
    set(std::string((at++)->first), 0);
}

void channels::set_time(log_time now) {
  for (auto at = nodes_.begin(); at != nodes_.end();) {
    const std::string node = *at++;
    const uint64_t lease = records_.at(node), missed = lease % most_missed + 1;
    if (now < end_of_lease(lease)) continue;
    if (missed == most_missed)
      forget(node);
    else
      set(node, lease_of(now, missed));
  }
}

log_time channels::due() const {
  log_time first;
  for (const auto& node : nodes_) {
    const auto end = end_of_lease(records_.at(node));
    first = first ? std::min(first, end) : end;
  }
  return first;
}

uint64_t channels::subscribers(topic_kind kind, std::string_view name) const {
  const auto found = totals_.find(topic_of(kind, name));
  return found == totals_.end() ? 0 : found->second;
}

void channels::each(topic_kind kind,
                    absl::FunctionRef<void(std::string_view name, uint64_t clients)> visit) const {
  const auto first = topic_of(kind, {});
  for (auto at = totals_.lower_bound(first); at != totals_.end() && at->first[0] == first[0]; ++at)
    visit(std::string_view(at->first).substr(1), at->second);
}

bool channels::restore(const records& all) {
  while (!records_.empty()) set(std::string(records_.begin()->first), 0);
  return std::ranges::all_of(all, [this](const auto& record) {
    return record.first.size() >= node_bytes && (set(record.first, record.second), true);
  });
}

}  // namespace troupe::kv
