#include "tools/node/kv/engine/databases.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "tools/node/kv/format/plain_bytes.h"

namespace troupe::kv {

databases::databases(database& data) : data_(data) {
  for (uint8_t db = 0; db < database_count; ++db) directory_.spaces[db] = key_space(db);
  if (data.prefixed(directory_space).keys == 0) return;
  const absl::Cleanup restore =
      [&data, before = data.select(database::selection{directory_space})] { data.select(before); };
  if (const auto found = data.find({}))
    directory_ = from_bytes<directory>(data.read(*found)).value_or(directory_);
}

void databases::save() {
  const absl::Cleanup restore = [this, before = data_.select(database::selection{directory_space}),
                                 journal = data_.record_in(nullptr)] {
    data_.select(before);
    data_.record_in(journal);
  };
  data_.put({}, as_bytes(directory_));
}

std::optional<uint8_t> databases::owner_of(std::string_view stored) const {
  const auto& all = directory_.spaces;
  const auto* at = std::ranges::find(all, space_of(stored));
  return at == all.end() ? std::nullopt : std::optional(static_cast<uint8_t>(at - all.begin()));
}

bool databases::flush(uint8_t db) {
  uint64_t others = 0;
  for (const auto s : directory_.spaces) others += s == space(db) ? 0 : data_.size_of(s);
  if (others == 0) {
    data_.clear();
    return true;
  }
  if (data_.size_of(space(db)) == 0) return true;
  if (key_space(directory_.next_space) == schedule_space) return false;
  directory_.spaces[db] = key_space(directory_.next_space++);
  save();
  return true;
}

void databases::swap(uint8_t one, uint8_t other) {
  std::swap(directory_.spaces[one], directory_.spaces[other]);
  save();
}

uint64_t databases::flushed_keys() const {
  if (data_.prefixed(directory_space).keys == 0) return 0;
  uint64_t flushed = data_.size() - data_.hidden_keys();
  for (const auto s : directory_.spaces) flushed -= data_.size_of(s);
  return flushed;
}

void databases::remove_flushed(size_t most) {
  if (flushed_keys() == 0) return;
  // This also runs between entries, where a watch would get another index on each node.
  const absl::Cleanup restore = [this, before = data_.observe(nullptr)] { data_.observe(before); };
  std::vector<std::string> keys;
  const auto visit = [&](std::string_view key) {
    if (!owner_of(key) && !is_hidden(key)) keys.emplace_back(key);
  };
  directory_.cursor = data_.scan(directory_.cursor, most, visit, [] { return true; });
  for (const auto& key : keys) data_.erase(key);
  save();
}

}  // namespace troupe::kv
