#include "tools/kv/store/rocksdb/rocksdb_writes.h"

#include <algorithm>
#include <vector>

#include "tools/kv/store/rocksdb/rocksdb_error.h"
#include "tools/kv/store/rocksdb/rocksdb_walk.h"

namespace troupe::kv {
namespace {

// More records than this are erased as a range. Every read has to look at all erased ranges, so a
// few records are not worth one.
constexpr int few = 1000;
// Memory for a change, apart from the bytes of key and record.
constexpr size_t overhead = 100;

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
  const auto [it, added] = changes_.try_emplace(key);
  if (added) bytes_ += key.size() + overhead;
  return it->second;
}

void rocksdb_writes::put(std::string_view key, std::string_view prefix, std::string_view rest) {
  change& c = at(key);
  if (!c) c.emplace();
  bytes_ += prefix.size() + rest.size();
  bytes_ -= c->size();
  c->assign(prefix).append(rest);
}

void rocksdb_writes::append(std::string_view key, std::string_view bytes) {
  if (const auto it = changes_.find(key); it == changes_.end() || !it->second) {
    if (const auto old = get(key)) put(key, *old);
  }
  change& c = at(key);
  if (!c) c.emplace();
  bytes_ += bytes.size();
  c->append(bytes);
}

void rocksdb_writes::erase(std::string_view key) {
  change& c = at(key);
  if (c) bytes_ -= c->size();
  c.reset();
}

void rocksdb_writes::clear() {
  changes_.clear();
  bytes_ = 0;
  if (!cleared_) cleared_ = !erase_few();
}

// Erases the records one by one. Returns false if there are more than `few`, and erases none then.
bool rocksdb_writes::erase_few() {
  const rocksdb::Slice end(end_);
  // These also see what a range deletion covers, which may be erased again.
  rocksdb::ReadOptions o = strict_reads();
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
  changes_.clear();
  bytes_ = 0;
  return false;
}

rocksdb_writes::sorted_changes rocksdb_writes::in_order(std::string_view begin,
                                                        std::string_view end) const {
  sorted_changes changed;
  for (const auto& [key, record] : changes_)
    if (key >= begin && key < end) changed.emplace_back(key, &record);
  std::ranges::sort(changed, {}, [](const auto& c) { return c.first; });
  return changed;
}

void rocksdb_writes::walk(
    std::string_view begin, std::string_view end,
    absl::FunctionRef<bool(std::string_view key, std::string_view record)> visit) const {
  const auto changed = in_order(begin, end);
  auto next = changed.begin();
  const auto visit_changed = [&] {
    const auto [key, record] = *next++;
    return !*record || visit(key, **record);
  };
  bool go_on = true;
  const auto visit_stored = [&](std::string_view key, std::string_view record) {
    while (go_on && next != changed.end() && next->first < key) go_on = visit_changed();
    if (!go_on) return false;
    const bool replaced = next != changed.end() && next->first == key;
    return go_on = replaced ? visit_changed() : visit(key, record);
  };
  if (!cleared_) check(kv::walk(db_, begin, end, visit_stored), db_.GetName());
  while (go_on && next != changed.end()) go_on = visit_changed();
}

void rocksdb_writes::move_to(rocksdb::WriteBatch& batch) {
  if (cleared_) check(batch.DeleteRange(begin_, end_), db_.GetName());
  // In order, so that the memtable finds each place near the one before.
  for (const auto& [key, record] : in_order(begin_, end_)) {
    if (*record)
      check(batch.Put(key, **record), db_.GetName());
    else if (!cleared_)
      check(batch.Delete(key), db_.GetName());
  }
  changes_.clear();
  cleared_ = false;
  bytes_ = 0;
}

}  // namespace troupe::kv
