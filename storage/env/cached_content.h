// The bytes of one file of memory_env: as the kernel's cache has them, and as the disk has them.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::storage {

class cached_content {
 public:
  // What a read returns.
  const std::string& bytes() const { return live_; }
  bool is_synced() const { return unsynced_.empty(); }

  void write(uint64_t offset, std::string_view bytes);
  void truncate(uint64_t size);
  void sync();
  // Some sectors reach the disk, and the others never will. Changes of the size stay pending.
  // See memory_env::keep_lost_sectors_unwritten for the flag.
  void fail_sync(uint64_t seed, bool lost_stays_unwritten);
  // The unwritten sectors from `begin` to `end` show what the disk has.
  void uncache(uint64_t begin, uint64_t end);
  // `keeps` decides for each unsynced truncation and sector, in order, whether it survives.
  void crash(const std::function<bool()>& keeps);

 private:
  // A write, or a truncation to `offset`.
  struct change {
    bool cuts = false;
    uint64_t offset = 0;
    std::string bytes;

    void apply_to(std::string& content) const;
  };

  std::string live_;
  std::string durable_;
  std::vector<change> unsynced_;
  std::set<uint64_t> unwritten_;  // the offsets of sectors whose writes stay in the cache
};

}  // namespace troupe::storage
