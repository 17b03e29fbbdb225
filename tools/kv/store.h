// Keys and their values as the commands see them. The subclasses decide where they are kept.
//
// Every store scans in the same order, so that SCAN has the same answer wherever the same keys are,
// and a cursor from one node can be used on another.
//
// One thread at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "proto/ids.h"
#include "tools/kv/pages.h"

namespace troupe::kv {

enum class value_type : uint8_t { string, hash, list, set, sorted_set };

class store {
 public:
  // The pages of the collections among the values; without any, all values are strings.
  explicit store(pages* collections = nullptr) : pages_(collections) {}
  // The value of a key. If `bytes` is null, it is still on disk, and read() loads it. Valid until
  // the next call.
  struct value {
    size_t size = 0;
    const char* bytes = nullptr;
    log_time expires;  // 0: never
    value_type type = value_type::string;
  };
  // 48 bits: clients that keep numbers as doubles read a cursor exactly.
  static constexpr uint64_t hash_limit = uint64_t{1} << 48;

  virtual ~store() = default;

  // An expired key is not found, nor counted by erase(), nor visited by scan().
  std::optional<value> find(std::string_view key) {
    auto found = look_up(key);
    if (found && is_over(found->expires)) found.reset();
    return found;
  }
  // All bytes of the value that find() returned last, or those from `first` on.
  std::string_view read(const value& v) { return read(v, 0, v.size); }
  std::string_view read(const value& v, size_t first, size_t count) {
    if (v.bytes == nullptr) return load(first, count);
    return std::string_view(v.bytes, v.size).substr(first, count);
  }
  // Inserts or replaces. `bytes` must not be part of a value that find() returned. A collection
  // that was there is dropped.
  void put(std::string_view key, std::string_view bytes, log_time expires = {},
           value_type type = value_type::string) {
    release(key);
    has_collections_ |= type != value_type::string;
    write(key, bytes, expires, type);
    added_ += bytes.size();
  }
  // The collection at a key has changed, or is new. It expires when it did. One without bytes is
  // removed.
  void update(std::string_view key, value_type type, std::string_view bytes);
  // Removes a key, but not the pages of its collection.
  void forget(std::string_view key) { remove(key); }
  // Appends to the value of a key that find() finds. Returns the new size.
  size_t append(std::string_view key, std::string_view bytes) {
    added_ += bytes.size();
    return extend(key, bytes);
  }
  // Replaces a part of such a value, which stays as long as it is.
  virtual void overwrite(std::string_view key, size_t first, std::string_view part) = 0;
  // The same for when it expires; 0: never.
  virtual void set_expiry(std::string_view key, log_time expires) = 0;
  // False when there was no such key.
  bool erase(std::string_view key) {
    release(key);
    const auto removed = remove(key);
    return removed && !is_over(removed->expires);
  }
  void clear() {
    clear_keys();
    if (pages_ != nullptr) pages_->clear();
    has_collections_ = false;
  }
  // Whether a value may be something else than a string.
  bool has_collections() const { return has_collections_; }
  pages& collections() { return *pages_; }
  // The number of keys. Those that have expired count until they are removed.
  virtual uint64_t size() const = 0;
  // Grows by the bytes of new values and pages, by as many in every store.
  uint64_t added() const { return added_ + (pages_ != nullptr ? pages_->added() : 0); }

  // The time of the calls that follow. It never goes back.
  void set_time(log_time now) { now_ = std::max(now_, now); }
  log_time time() const { return now_; }
  // How many keys expire at some time, and when the next one does: 0 for never. It may be earlier
  // if a key was changed since the last call of remove_expired().
  virtual uint64_t expiring() const = 0;
  virtual log_time next_expiry() const = 0;
  // Removes up to `most` keys that have expired, the one that expired first before the others.
  virtual void remove_expired(size_t most) = 0;

  // Visits keys in the order of their hashes, and keys with the same hash in the order of their
  // bytes. Begins at the hash `cursor`, which is 0 at first. Stops when `count` keys were passed or
  // `go_on()` returns false, but never between keys with the same hash. Returns the next cursor, or
  // 0 at the end. So a key that exists throughout is visited exactly once, whatever changes between
  // two calls.
  virtual uint64_t scan(uint64_t cursor, uint64_t count,
                        absl::FunctionRef<void(std::string_view key)> visit,
                        absl::FunctionRef<bool()> go_on) const = 0;

  // The top 48 bits of XXH3, whose output is fixed for ever.
  static uint64_t hash_of(std::string_view key);

 protected:
  struct removed {
    log_time expires;
  };
  // Times are whole milliseconds, so a key that expires now has up to one left.
  bool is_over(log_time expires) const { return expires && expires < now_; }
  void expect_collections() { has_collections_ = true; }
  // Drops the pages of the collection at a key that is about to go.
  void release(std::string_view key) {
    if (has_collections_) drop_pages(key);
  }

 private:
  // These know nothing of the time.
  virtual std::optional<value> look_up(std::string_view key) = 0;
  virtual void write(std::string_view key, std::string_view bytes, log_time expires,
                     value_type type) = 0;
  virtual size_t extend(std::string_view key, std::string_view bytes) = 0;
  virtual std::optional<removed> remove(std::string_view key) = 0;
  virtual std::string_view load(size_t /*first*/, size_t /*count*/) { return {}; }
  virtual void clear_keys() = 0;
  void drop_pages(std::string_view key);

  pages* const pages_;
  bool has_collections_ = false;
  uint64_t added_ = 0;
  log_time now_;
};

}  // namespace troupe::kv
