#include "tools/node/kv/store/rocksdb/rocksdb_pages.h"

#include "tools/node/kv/store/rocksdb/rocksdb_error.h"
#include "tools/node/kv/store/rocksdb/rocksdb_records.h"

namespace troupe::kv {
namespace {

// Between commands, a commit is due before so many bytes wait. Once one command has exceeded that,
// it writes in smaller steps, each of which is copied twice.
constexpr size_t first_early_write = 20 << 20, later_early_write = 4 << 20;

}  // namespace

rocksdb_pages::rocksdb_pages(rocksdb::DB& database, uint64_t used)
    : db_(database),
      writes_(database, pages_begin, pages_end),
      new_writes_(database, pages_begin, pages_end),
      used_(used) {}

void rocksdb_pages::remove_uncommitted() {
  last_committed_ = newest();
  // They were never counted in used().
  writes_.walk(page_key(page_id{static_cast<uint64_t>(last_committed_) + 1}), pages_end,
               [this](std::string_view key, std::string_view) {
                 new_writes_.erase(key);
                 return true;
               });
  if (new_writes_.bytes() > 0) write_new_pages();
}

void rocksdb_pages::write_new_pages() {
  rocksdb::WriteBatch batch(new_writes_.bytes());
  new_writes_.move_to(batch);
  rocksdb::WriteOptions no_wal;
  no_wal.disableWAL = true;
  check(db_.Write(no_wal, &batch), db_.GetName());
}

void rocksdb_pages::move_to(rocksdb::WriteBatch& batch) {
  last_committed_ = newest();
  has_written_early_ = false;
  writes_.move_to(batch);
  new_writes_.move_to(batch);
}

std::optional<std::string_view> rocksdb_pages::find(page_id id) {
  const auto found = writes_of(id).get(page_key(id));
  slot_of(id) = {id, found ? cost_of(found->size()) : 0};
  return found;
}

void rocksdb_pages::write(page_id id, std::string_view bytes) {
  set_cost(id, cost_of(bytes.size()));
  writes_of(id).put(page_key(id), bytes);
  if (writes_early_ &&
      new_writes_.bytes() > (has_written_early_ ? later_early_write : first_early_write)) {
    write_new_pages();
    has_written_early_ = true;
  }
}

void rocksdb_pages::remove(page_id id) {
  set_cost(id, 0);
  writes_of(id).erase(page_key(id));
}

void rocksdb_pages::clear() {
  // New pages get the numbers of committed ones from now on.
  last_committed_ = page_id{UINT64_MAX};
  new_writes_.drop_changes();
  writes_.clear();
  known_ = {};
  used_ = 0;
}

void rocksdb_pages::set_cost(page_id id, uint64_t cost) {
  if (slot_of(id).id != id) find(id);
  used_ += cost - std::exchange(slot_of(id).cost, cost);
}

void rocksdb_pages::on_missing(page_id) {
  throw_damaged(db_.GetName(), "a page of a collection is missing");
}

}  // namespace troupe::kv
