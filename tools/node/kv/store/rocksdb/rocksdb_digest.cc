#include "tools/node/kv/store/rocksdb/rocksdb_digest.h"

#include <stdexcept>

#include "rocksdb/snapshot.h"
#include "storage/rocksdb/rocksdb_reads.h"
#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/snapshot/digest.h"
#include "tools/node/kv/store/rocksdb/rocksdb_error.h"

namespace troupe::kv {
namespace {

static_assert(digest::chunk_bytes == chunk_bytes && inline_bytes <= chunk_bytes);

class rocksdb_digest final : public digest {
 public:
  explicit rocksdb_digest(rocksdb_state& state)
      : digest(state.data().time(), state.rest()),
        state_(state),
        clears_(state.clears()),
        snapshot_(&state.database()) {}

 private:
  // The records of expiries, between keys and pages, say nothing that the heads do not.
  bool add_data() override {
    // The files of cleared keys are removed whether or not a snapshot needs them.
    if (state_.clears() != clears_) throw std::runtime_error("all keys were deleted meanwhile");
    const bool in_pages = from_ >= pages_begin;
    const auto begin = std::exchange(from_, std::string(in_pages ? pages_end : pages_begin));
    const auto visit = [this](std::string_view key, std::string_view record) {
      if (!go_on()) {
        from_ = key;
        return false;
      }
      add_record(key, record);
      return true;
    };
    auto& db = state_.database();
    check(storage::walk(db, begin, in_pages ? pages_end : expiries_begin, visit,
                        snapshot_.snapshot()),
          db.GetName());
    return from_ != pages_end;
  }

  void add_record(std::string_view key, std::string_view record) {
    if (key >= pages_begin) return add_page(big_endian_at(key.substr(1), sizeof(uint64_t)), record);
    const auto name = name_of(key).key;
    if (key >= heads_end) {
      const auto length = name.size() - sizeof(uint32_t);
      const auto number = big_endian_at(name.substr(length), sizeof(uint32_t));
      return add_chunk(name.substr(0, length), number, record);
    }
    const auto head = decode_head(record);
    if (!head) throw_damaged(state_.database().GetName(), "a value of an unknown form");
    add_key(name, head->type, head->expires, head->size);
    if (head->bytes != nullptr) add_chunk(name, 0, {head->bytes, head->size});
  }

  rocksdb_state& state_;
  uint64_t clears_;
  rocksdb::ManagedSnapshot snapshot_;
  std::string from_{data_begin};
};

}  // namespace

std::unique_ptr<digest_source> digest_on_rocksdb(rocksdb_state& state) {
  return std::make_unique<rocksdb_digest>(state);
}

}  // namespace troupe::kv
