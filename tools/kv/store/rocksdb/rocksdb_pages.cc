#include "tools/kv/store/rocksdb/rocksdb_pages.h"

#include "tools/kv/store/rocksdb/rocksdb_error.h"
#include "tools/kv/store/rocksdb/rocksdb_records.h"

namespace troupe::kv {

rocksdb_pages::rocksdb_pages(rocksdb::DB& database, uint64_t used)
    : db_(database), writes_(database, pages_begin, pages_end), used_(used) {}

std::optional<std::string_view> rocksdb_pages::find(page_id id) {
  const auto found = writes_.get(page_key(id));
  slot_of(id) = {id, found ? cost_of(found->size()) : 0};
  return found;
}

void rocksdb_pages::write(page_id id, std::string_view bytes) {
  set_cost(id, cost_of(bytes.size()));
  writes_.put(page_key(id), bytes);
}

void rocksdb_pages::remove(page_id id) {
  set_cost(id, 0);
  writes_.erase(page_key(id));
}

void rocksdb_pages::clear() {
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
