#include "actors/entities/store/rocksdb_disk.h"

#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/perf_context.h>
#include <rocksdb/sst_partitioner.h>
#include <rocksdb/table.h>
#include <rocksdb/write_batch.h>
// Since RocksDB 8, cache.h only declares the class.
#if __has_include(<rocksdb/advanced_cache.h>)
#include <rocksdb/advanced_cache.h>
#endif

#include "absl/strings/str_cat.h"
#include "actors/entities/store/tombstone_compactor.h"
#include "actors/entities_on_disk.h"
#include "storage/env/process_limits.h"
#include "storage/rocksdb/rocksdb_eraser.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_reads.h"
#include "storage/rocksdb/rocksdb_status.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

using storage::status_of;

class rocksdb_cursor final : public record_database::cursor {
 public:
  rocksdb_cursor(rocksdb::DB& db, std::shared_ptr<tombstone_compactor> compactor, key_range range,
                 bool fills_cache)
      : dir_(db.GetName()), compactor_(std::move(compactor)), range_(std::move(range)) {
    auto o = storage::strict_reads();  // no range is ever deleted
    o.iterate_lower_bound = &from_;
    o.iterate_upper_bound = &before_;
    o.fill_cache = fills_cache;
    at_.reset(db.NewIterator(o));
  }

  absl::StatusOr<std::optional<record_database::record>> next() override {
    const auto& skipped = rocksdb::get_perf_context()->internal_delete_skipped_count;
    const auto skipped_before = skipped;
    const bool is_first = !std::exchange(has_begun_, true);
    if (is_first && range_.is_backward)
      at_->SeekToLast();
    else if (is_first)
      at_->SeekToFirst();
    else if (range_.is_backward)
      at_->Prev();
    else
      at_->Next();
    compactor_->on_skipped(skipped - skipped_before);
    TROUPE_TRY(status_of(at_->status(), dir_));
    if (!at_->Valid()) return std::nullopt;
    return record_database::record{at_->key().ToStringView(), at_->value().ToStringView()};
  }

 private:
  const std::string& dir_;
  const std::shared_ptr<tombstone_compactor> compactor_;
  const key_range range_;
  const rocksdb::Slice from_{range_.from}, before_{range_.before};
  std::unique_ptr<rocksdb::Iterator> at_;
  bool has_begun_ = false;
};

class rocksdb_database final : public record_database {
 public:
  explicit rocksdb_database(std::string dir) : dir_(std::move(dir)) {}
  ~rocksdb_database() override {
    eraser_.reset();
    compactor_.reset();
    db_ = nullptr;
    std::error_code ignored;  // the next start removes what is left
    std::filesystem::remove_all(dir_, ignored);
  }

  absl::Status open(const rocksdb::Options& o) {
    TROUPE_TRY(status_of(storage::open_rocksdb_database(o, dir_, db_), dir_));
    compactor_ = std::make_shared<tombstone_compactor>(*db_);
    eraser_.emplace(*db_, *db_->DefaultColumnFamily());
    return absl::OkStatus();
  }

  absl::StatusOr<std::string> get(std::string_view key) override {
    return storage::read_record(*db_, key);
  }

  absl::StatusOr<std::vector<std::string>> get_all(std::span<const std::string> keys) override {
    const std::vector<rocksdb::Slice> wanted(keys.begin(), keys.end());
    std::vector<rocksdb::PinnableSlice> values(keys.size());
    std::vector<rocksdb::Status> found(keys.size());
    db_->MultiGet({}, db_->DefaultColumnFamily(), keys.size(), wanted.data(), values.data(),
                  found.data());
    std::vector<std::string> all(keys.size());
    for (size_t i = 0; i < keys.size(); ++i) {
      if (found[i].IsNotFound()) continue;
      TROUPE_TRY(status_of(found[i], dir_));
      all[i] = values[i].ToString();
    }
    return all;
  }

  // A write buffer takes a whole batch, however far that exceeds its size.
  absl::Status write(std::span<const record> changes) override {
    constexpr size_t full_batch = 64 << 10;
    rocksdb::WriteOptions o;
    o.disableWAL = true;
    for (auto next = changes.begin(); next != changes.end();) {
      rocksdb::WriteBatch batch;
      for (; next != changes.end() && batch.GetDataSize() < full_batch; ++next)
        TROUPE_TRY(status_of(
            next->value.empty() ? batch.Delete(next->key) : batch.Put(next->key, next->value),
            dir_));
      TROUPE_TRY(status_of(db_->Write(o, &batch), dir_));
    }
    compactor_->on_written(
        std::ranges::count_if(changes, [](const record& r) { return r.value.empty(); }));
    return absl::OkStatus();
  }

  std::unique_ptr<cursor> open_cursor(const key_range& range, bool fills_cache) override {
    return std::make_unique<rocksdb_cursor>(*db_, compactor_, range, fills_cache);
  }

  absl::StatusOr<bool> remove_erased() override {
    const bool has_cursors = compactor_.use_count() > 1;
    if (has_cursors) return false;
    auto is_done = eraser_->poll();
    if (is_done.ok()) return is_done;
    // A compaction that has run out of space is final, unlike a pass that did not begin.
    uint64_t errors = 0;
    db_->GetIntProperty(rocksdb::DB::Properties::kBackgroundErrors, &errors);
    return errors != 0 ? absl::InternalError(is_done.status().message()) : is_done.status();
  }

 private:
  const std::string dir_;
  std::unique_ptr<rocksdb::DB> db_;
  std::shared_ptr<tombstone_compactor> compactor_;  // each cursor shares it
  std::optional<storage::rocksdb_eraser> eraser_;
};

// Half of the memory is the block cache, and half is two write buffers for each shard.
class rocksdb_disk final : public record_disk {
 public:
  rocksdb_disk(std::string dir, size_t shards) : dir_(std::move(dir)), shards_(shards) {}

  absl::StatusOr<std::unique_ptr<record_database>> create(const std::string& group) override {
    ::mkdir(dir_.c_str(), 0700);  // after an error, mkdtemp fails too
    auto path = absl::StrCat(dir_, "/", group, ".XXXXXX");
    if (::mkdtemp(path.data()) == nullptr) return absl::ErrnoToStatus(errno, dir_);
    auto made = std::make_unique<rocksdb_database>(std::move(path));
    TROUPE_TRY(made->open(options()));
    return made;
  }

  void set_memory(uint64_t bytes) override {
    cache_->SetCapacity(bytes / 2);
    write_buffer_bytes_ = std::clamp<uint64_t>(bytes / 4 / shards_, 64 << 10, 16 << 20);
  }

  uint64_t free_bytes() override {
    return storage::free_bytes_at(*rocksdb::FileSystem::Default(), dir_);
  }

 private:
  // Indexes and filters grow with the data, so they are in the cache too, in small parts.
  rocksdb::BlockBasedTableOptions table_options() const {
    rocksdb::BlockBasedTableOptions t;
    t.block_cache = cache_;
    t.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
    t.cache_index_and_filter_blocks = true;
    t.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
    t.partition_filters = true;
    t.pin_l0_filter_and_index_blocks_in_cache = true;
    t.checksum = rocksdb::kXXH3;
    return t;
  }

  rocksdb::Options options() const {
    auto o = storage::common_rocksdb_options();
    storage::rocksdb_eraser::erase_keys_too(o);
    o.create_if_missing = o.error_if_exists = true;
    o.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table_options()));
    o.compression = rocksdb::kNoCompression;
    o.write_buffer_size = write_buffer_bytes_;
    o.max_write_buffer_number = 2;
    o.memtable_whole_key_filtering = true;
    o.memtable_prefix_bloom_size_ratio = 0.02;
    // The write buffers are small, so compaction by levels would write twice as much.
    o.compaction_style = rocksdb::kCompactionStyleUniversal;
    o.compaction_options_universal.size_ratio = 20;
    o.compaction_options_universal.max_size_amplification_percent = 50;
    o.level0_file_num_compaction_trigger = 8;
    // A file that had the keys of two maps would overlap all keys between them.
    o.sst_partitioner_factory = rocksdb::NewSstPartitionerFixedPrefixFactory(map_prefix_bytes);
    // The sync of a whole file would hold up those of the log.
    o.bytes_per_sync = 1 << 20;
    o.max_background_jobs = static_cast<int>(std::clamp<size_t>(cores_of_process(), 2, 8));
    o.max_open_files = 64;
    o.table_cache_numshardbits = 0;
    o.avoid_flush_during_shutdown = true;
    o.allow_fallocate = false;
    return o;
  }

  const std::string dir_;
  const size_t shards_;
  const std::shared_ptr<rocksdb::Cache> cache_ = rocksdb::NewLRUCache(0, /*num_shard_bits=*/3);
  std::atomic<uint64_t> write_buffer_bytes_ = 1 << 20;
};

}  // namespace

std::shared_ptr<record_disk> make_rocksdb_disk(const std::string& dir, size_t shards) {
  return std::make_shared<rocksdb_disk>(dir, shards);
}

bool link_rocksdb() noexcept {
  linked_disk_maker() = make_rocksdb_disk;
  return true;
}

}  // namespace troupe::entity_detail
