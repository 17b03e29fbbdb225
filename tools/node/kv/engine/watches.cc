#include "tools/node/kv/engine/watches.h"

#include <algorithm>
#include <utility>

namespace troupe::kv {

const watches::record* watches::find(uint64_t hash) const {
  const auto it = records_.find(hash);
  return it == records_.end() ? nullptr : &it->second;
}

log_index watches::watch(uint64_t hash, log_index now) {
  if (records_.size() >= max_records) forget_older_half();
  record& r = records_.try_emplace(hash, record{hash, now, now}).first->second;
  r.watched = now;
  if (on_change_) on_change_(hash);
  return r.changed;
}

void watches::on_write(uint64_t hash, log_index now) {
  const auto it = records_.find(hash);
  if (it == records_.end()) return;
  it->second.changed = now;
  if (on_change_) on_change_(hash);
}

void watches::on_change_between_entries(uint64_t hash) {
  if (const record* r = find(hash)) on_write(hash, r->changed.next());
}

void watches::forget_older_half() {
  auto older = all();
  const auto middle = older.begin() + std::ssize(older) / 2;
  std::ranges::nth_element(older, middle, {},
                           [](const record& r) { return std::pair(r.watched, r.hash); });
  for (const record& r : std::span(older.begin(), middle)) {
    records_.erase(r.hash);
    if (on_change_) on_change_(r.hash);
  }
}

std::vector<watches::record> watches::all() const {
  std::vector<record> copies;
  copies.reserve(records_.size());
  for (const auto& [hash, r] : records_) copies.push_back(r);
  return copies;
}

void watches::restore(std::span<const record> all) {
  records_.clear();
  for (const record& r : all) {
    records_.emplace(r.hash, r);
    if (on_change_) on_change_(r.hash);
  }
}

}  // namespace troupe::kv
