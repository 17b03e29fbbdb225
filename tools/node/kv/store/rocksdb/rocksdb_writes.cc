#include "tools/node/kv/store/rocksdb/rocksdb_writes.h"

#include <algorithm>
#include <tuple>

#include "storage/rocksdb/rocksdb_reads.h"
#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/store/rocksdb/rocksdb_error.h"

namespace troupe::kv {
namespace {

// More records than this are erased as a range. Every read has to look at all erased ranges, so a
// few records are not worth one.
constexpr int few = 1000;
// Memory for a change, apart from the bytes of key and record.
constexpr size_t overhead = 100;

// Orders keys as their first bytes do, which nearly always differ: they are a hash or a number.
uint64_t rank_of(std::string_view key) {
  char first[sizeof(uint64_t)] = {};
  key.copy(first, sizeof first);
  return big_endian_at({first, sizeof first}, sizeof first);
}

}  // namespace

std::optional<std::string_view> rocksdb_writes::get(std::string_view key) {
  if (const auto it = changes_.find(key); it != changes_.end()) {
    if (!it->second) return std::nullopt;
    return *it->second;
  }
  if (cleared_) return std::nullopt;
  found_.Reset();
  const auto s = db_.Get({}, db_.DefaultColumnFamily(), key, &found_);
  if (s.IsNotFound()) return std::nullopt;
  check(s, db_.GetName());
  return found_.ToStringView();
}

rocksdb_writes::change& rocksdb_writes::at(std::string_view key) {
  const auto add = [&](const auto& construct) {
    auto* const kept = static_cast<char*>(keys_.allocate(key.size(), 1));
    construct(unordered_.emplace_back(kept, key.copy(kept, key.size())), change());
    bytes_ += key.size() + overhead;
  };
  return changes_.lazy_emplace(key, add)->second;
}

// Its capacity counts in bytes_: a record that became shorter keeps its memory.
std::string& rocksdb_writes::record_at(std::string_view key) {
  change& c = at(key);
  if (!c) bytes_ += c.emplace().capacity();
  return *c;
}

void rocksdb_writes::put(std::string_view key, std::string_view prefix, std::string_view rest) {
  std::string& record = record_at(key);
  const size_t before = record.capacity();
  record.assign(prefix).append(rest);
  bytes_ += record.capacity() - before;
}

void rocksdb_writes::append(std::string_view key, std::string_view bytes) {
  if (!changes_.contains(key)) put(key, get(key).value_or(""));
  std::string& record = record_at(key);
  const size_t before = record.capacity();
  record.append(bytes);
  bytes_ += record.capacity() - before;
}

void rocksdb_writes::erase(std::string_view key) {
  change& c = at(key);
  if (c) bytes_ -= c->capacity();
  c.reset();
}

void rocksdb_writes::clear() {
  drop_changes();
  if (!cleared_) cleared_ = !erase_few();
}

void rocksdb_writes::drop_changes() {
  changes_.clear();
  ordered_.clear();
  unordered_.clear();
  keys_.release();
  bytes_ = 0;
}

// Erases the records one by one. Returns false if there are more than `few`, and erases none then.
bool rocksdb_writes::erase_few() {
  const rocksdb::Slice end(end_);
  // These also see what a range deletion covers, which may be erased again.
  rocksdb::ReadOptions o = storage::strict_reads();
  o.iterate_upper_bound = &end;
  // The iterator gives up instead of walking through all records that were erased earlier and are
  // not cleared away yet.
  o.max_skippable_internal_keys = few;
  const auto it = std::unique_ptr<rocksdb::Iterator>(db_.NewIterator(o));
  int count = 0;
  for (it->Seek(begin_); it->Valid() && count <= few; it->Next(), ++count)
    erase(it->key().ToStringView());
  if (it->status().ok() && count <= few) return true;
  if (!it->status().IsIncomplete()) check(it->status(), db_.GetName());
  drop_changes();
  return false;
}

void rocksdb_writes::walk(
    std::string_view begin, std::string_view end,
    absl::FunctionRef<bool(std::string_view key, std::string_view record)> visit) const {
  ordered_.insert(unordered_.begin(), unordered_.end());
  unordered_.clear();
  auto next = ordered_.lower_bound(begin);
  const auto last = ordered_.lower_bound(std::max(begin, end));
  const auto visit_changed = [&] {
    const auto& [key, record] = *changes_.find(*next++);
    return !record || visit(key, *record);
  };
  bool go_on = true;
  const auto visit_stored = [&](std::string_view key, std::string_view record) {
    while (go_on && next != last && *next < key) go_on = visit_changed();
    if (!go_on) return false;
    const bool replaced = next != last && *next == key;
    return go_on = replaced ? visit_changed() : visit(key, record);
  };
  if (!cleared_) check(storage::walk(db_, begin, end, visit_stored), db_.GetName());
  while (go_on && next != last) go_on = visit_changed();
}

void rocksdb_writes::move_to(rocksdb::WriteBatch& batch) {
  if (cleared_) check(batch.DeleteRange(begin_, end_), db_.GetName());
  // In order, so that the memtable finds each place near the one before.
  std::vector<std::tuple<uint64_t, std::string_view, const change*>> sorted;
  sorted.reserve(changes_.size());
  for (const auto& [key, record] : changes_) sorted.emplace_back(rank_of(key), key, &record);
  std::ranges::sort(sorted);
  for (const auto& [rank, key, record] : sorted) {
    if (*record)
      check(batch.Put(key, **record), db_.GetName());
    else if (!cleared_)
      check(batch.Delete(key), db_.GetName());
  }
  drop_changes();
  cleared_ = false;
}

}  // namespace troupe::kv
