// What a store on disk needs of a database. RocksDB implements it, and a fake does for tests.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/entities/store/record_store.h"

namespace troupe::entity_detail {

// The keys of one record_map have their first bytes in common.
inline constexpr size_t map_prefix_bytes = 2;

// It begins empty, need not survive its process, and removes its files when it is destroyed. It is
// not used after an error.
class record_database {
 public:
  struct record {
    std::string_view key, value;
  };
  // Sees the records as they were when it was opened. It is destroyed before its database.
  class cursor {
   public:
    virtual ~cursor() = default;
    // Valid until the next call. Nothing at the end.
    virtual absl::StatusOr<std::optional<record>> next() = 0;
  };

  virtual ~record_database() = default;

  // Empty if there is no such record.
  virtual absl::StatusOr<std::string> get(std::string_view key) = 0;
  // The same for several keys, at less cost.
  virtual absl::StatusOr<std::vector<std::string>> get_all(std::span<const std::string> keys) = 0;
  // The keys ascend. An empty value erases.
  virtual absl::Status write(std::span<const record> changes) = 0;
  // The range has an end. What a pass over a whole table reads is not worth caching.
  virtual std::unique_ptr<cursor> open_cursor(const key_range& range, bool fills_cache) = 0;
  // As machine::remove_erased. An open cursor keeps the files that it reads.
  virtual absl::StatusOr<bool> remove_erased() { return true; }
};

// The place for the databases of one host. Thread safe.
class record_disk {
 public:
  virtual ~record_disk() = default;

  // Several may have the same group, as while a snapshot is loaded.
  virtual absl::StatusOr<std::unique_ptr<record_database>> create(const std::string& group) = 0;
  // For the caches and write buffers of all databases.
  virtual void set_memory(uint64_t bytes) = 0;
  virtual uint64_t free_bytes() = 0;
};

// Null unless the program includes entities_on_disk.h.
using disk_maker = std::shared_ptr<record_disk> (*)(const std::string& dir, size_t shards);
disk_maker& linked_disk_maker();

// Keeps the records that it has used last in up to `cache_bytes` of memory, and writes changes in
// batches. It creates its database when it first needs one.
std::unique_ptr<record_store> make_disk_store(std::shared_ptr<record_disk> disk, std::string group,
                                              size_t cache_bytes);

}  // namespace troupe::entity_detail
