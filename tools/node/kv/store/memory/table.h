// A store in memory: a hash table whose buckets are in the order of the keys' hashes, which is the
// order of a scan. The top bits of a hash select the bucket.
//
// table_view.h reads the content of one moment while the table changes.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"
#include "tools/node/kv/store/memory/record.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

class table_view;

class table final : public store {
 public:
  // Below hash_limit. With another one than hash_of(), a scan has another order than other stores'.
  using hash_function = uint64_t (*)(std::string_view key);

  // `least_step`: as for a record.
  explicit table(pages* collections = nullptr, hash_function hash = hash_of,
                 size_t least_step = 16);
  ~table() override;
  table(const table&) = delete;
  table& operator=(const table&) = delete;

  uint64_t used() const override;
  uint64_t size() const override { return size_; }
  uint64_t expiring() const override { return expiring_.size(); }
  log_time next_expiry() const override;
  void remove_expired(size_t most) override;
  std::vector<std::string> first_to_expire(size_t most) const override;
  // Brings the memory of these keys nearer, if there is more than one.
  void fetch(std::span<const uint64_t> hashes) const override;

  uint64_t scan(uint64_t cursor, uint64_t count,
                absl::FunctionRef<void(std::string_view key)> visit,
                absl::FunctionRef<bool()> go_on) const override;

 private:
  friend class memory_pages;
  friend class table_view;
  using buckets = std::vector<record*>;
  static constexpr int min_bits = 4;
  // The same on every node, so that all of them remove the same keys next.
  struct expires_first {
    bool operator()(const record* a, const record* b) const;
  };
  using expiring_set = absl::btree_set<record*, expires_first>;

  size_t bucket_of(uint64_t hash) const { return hash >> (48 - bits_); }
  std::optional<value> look_up(std::string_view key) override;
  void write(std::string_view key, std::string_view bytes, log_time expires,
             value_type type) override;
  size_t extend(std::string_view key, std::string_view bytes) override;
  void write_part(std::string_view key, size_t first, std::string_view part) override;
  void write_expiry(std::string_view key, log_time expires) override;
  std::string_view load(size_t first, size_t count) override;
  void clear_keys() override;
  std::optional<removed> remove(std::string_view key) override;
  // What points to the record of a key; it is null if there is none.
  record*& link_to(std::string_view key, uint64_t hash);
  record*& link_to(std::string_view key) { return link_to(key, hash_(key)); }
  record* insert(record::owner r, uint64_t hash);
  void splice(record*& link, size_t first, size_t count, std::string_view part, log_time expires);
  expiring_set::iterator retire(record* r);
  void list_expiry(record& r, expiring_set::iterator hint);
  expiring_set::iterator unlist_expiry(record& r);
  void resize(int bits);
  static void destroy(buckets& all);

  table_view* view_ = nullptr;
  uint16_t unfinished_views_ = 0;  // in a row
  uint16_t views_ = 0;             // the number of the newest view; record::view has room for it
  int bits_ = min_bits;
  size_t size_ = 0;
  uint64_t bytes_ = 0;  // of keys and values, as if none were packed
  const pages* const collections_;
  const hash_function hash_;
  const size_t least_step_;
  buckets buckets_;
  expiring_set expiring_;
  const record* found_ = nullptr;  // last, for load()
  std::string packed_, unpacked_;
};

}  // namespace troupe::kv
