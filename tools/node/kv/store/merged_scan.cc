#include "tools/node/kv/store/merged_scan.h"

#include <algorithm>

namespace troupe::kv {

uint64_t merged_scan::scan(uint64_t cursor, uint64_t count,
                           absl::FunctionRef<void(std::string_view key)> visit,
                           absl::FunctionRef<bool()> go_on) {
  uint64_t seen = 0, last = 0;
  const auto take = [&](hashed_key key) {
    const bool is_new_hash = std::exchange(last, key.first) != key.first;
    if (seen > 0 && is_new_hash && (seen >= count || !go_on())) return false;
    visit(key.second);
    ++seen;
    return true;
  };
  while (cursor < database::hash_limit) {
    const page unchanged = read_unchanged(cursor);
    if (!merge(cursor, unchanged, take)) return last;
    cursor = unchanged.end;
  }
  return 0;
}

merged_scan::page merged_scan::read_unchanged(uint64_t from) {
  constexpr uint64_t page_keys = 16;
  if (base_ == nullptr) return {};
  if (const auto gap = gaps_.upper_bound(from); gap != gaps_.end() && gap->second <= from)
    return {{}, gap->first};
  page found;
  const auto add = [&](std::string_view key) {
    if (state_of_(key) == key_state::unchanged)
      found.keys.emplace_back(database::hash_of(key), key);
  };
  if (const uint64_t next = base_->scan(from, page_keys, add, [] { return true; }))
    found.end = next;
  if (found.keys.empty()) add_gap(from, found.end);
  return found;
}

void merged_scan::add_gap(uint64_t begin, uint64_t end) {
  for (auto at = gaps_.lower_bound(begin); at != gaps_.end() && at->second <= end;
       at = gaps_.erase(at)) {
    begin = std::min(begin, at->second);
    end = std::max(end, at->first);
  }
  gaps_[end] = begin;
}

// Returns false as soon as `take` does.
bool merged_scan::merge(uint64_t from, const page& unchanged,
                        absl::FunctionRef<bool(hashed_key)> take) {
  auto next = changed_.lower_bound({from, {}});
  const auto take_written_before = [&](hashed_key end) {
    while (next != changed_.end() && *next < end) {
      if (state_of_(next->second) == key_state::removed)
        next = changed_.erase(next);
      else if (!take(*next++))
        return false;
    }
    return true;
  };
  const auto take_up_to = [&](hashed_key key) { return take_written_before(key) && take(key); };
  return std::ranges::all_of(unchanged.keys, take_up_to) &&
         take_written_before({unchanged.end, {}});
}

}  // namespace troupe::kv
