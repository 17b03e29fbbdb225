#include "tools/node/gateway/commands/tracking_table.h"

namespace troupe::redis {

bool tracking_table::add_client(uint64_t id, const prefixes& more) {
  size_t bytes = prefix_bytes_;
  for (const auto& prefix : more) bytes += prefix.size() + overhead;
  if (bytes > max_prefix_bytes) return false;
  auto& own = clients_[id];
  for (const auto& prefix : more) {
    if (!own.insert(prefix).second) continue;
    listeners_[prefix].insert(id);
    ++prefix_lengths_[prefix.size()];
    prefix_bytes_ += prefix.size() + overhead;
  }
  return true;
}

void tracking_table::remove_client(uint64_t id) {
  const auto own = clients_.extract(id);
  if (!own) return;
  for (const auto& prefix : own.mapped()) {
    listeners_[prefix].erase(id);
    if (listeners_[prefix].empty()) listeners_.erase(prefix);
    if (--prefix_lengths_[prefix.size()] == 0) prefix_lengths_.erase(prefix.size());
    prefix_bytes_ -= prefix.size() + overhead;
  }
  if (clients_.empty()) forget_keys();
}

void tracking_table::add_reader(std::string_view key, uint64_t id) {
  const auto [at, is_new] = readers_.try_emplace(std::string(key));
  if (is_new) key_bytes_ += key.size() + overhead;
  if (at->second.insert(id).second) key_bytes_ += overhead;
}

void tracking_table::invalidate(std::string_view key, absl::FunctionRef<bool(uint64_t id)> tell) {
  for (const auto& [length, count] : prefix_lengths_) {
    if (length > key.size()) break;
    if (const auto found = listeners_.find(key.substr(0, length)); found != listeners_.end())
      for (const uint64_t id : found->second) tell(id);
  }
  const auto found = readers_.find(key);
  if (found == readers_.end()) return;
  const auto is_done = [&](uint64_t id) { return !clients_.contains(id) || !tell(id); };
  key_bytes_ -= overhead * std::erase_if(found->second, is_done);
  if (!found->second.empty()) return;
  key_bytes_ -= key.size() + overhead;
  readers_.erase(found);
}

void tracking_table::forget_keys() {
  readers_.clear();
  key_bytes_ = 0;
}

std::optional<std::string> tracking_table::key_to_evict() {
  if (key_bytes_ <= max_key_bytes) return std::nullopt;
  const auto next = readers_.upper_bound(last_evicted_);
  return last_evicted_ = (next == readers_.end() ? readers_.begin() : next)->first;
}

}  // namespace troupe::redis
