// Keys and their values. Commands see a `database`; a `store` is one that keeps the state.
//
// Every store scans in the same order, so that SCAN has the same answer wherever the same keys are,
// and a cursor from one node can be used on another.
//
// One thread at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "proto/ids.h"
#include "tools/node/kv/store/deadlines.h"
#include "tools/node/kv/store/key_space.h"
#include "tools/node/kv/store/pages.h"

namespace troupe::kv {

enum class value_type : uint8_t { string, hash, list, set, sorted_set, stream };

// What a command did last to a key, for keyspace notifications.
struct key_change {
  enum class kind : uint8_t {
    written,
    written_to_expire,
    expires,
    persists,
    emptied,
    removed,
    expired,  // before the command, which is the first to replace or remove it
  };
  std::string key;
  uint8_t db = 0;
  kind what = kind::written;
};

class database {
 public:
  // The pages of the collections among the values; without any, all values are strings.
  explicit database(pages* collections = nullptr) : pages_(collections) {}
  // The value of a key. If `bytes` is null, it is on disk or packed, and read() loads it. Valid
  // until the next call.
  struct value {
    size_t size = 0;
    const char* bytes = nullptr;
    log_time expires;  // 0: never
    value_type type = value_type::string;
  };
  // 48 bits: clients that keep numbers as doubles read a cursor exactly.
  static constexpr uint64_t hash_limit = uint64_t{1} << 48;

  virtual ~database() = default;

  // An expired key is not found, nor counted by erase(), nor visited by scan().
  std::optional<value> find(std::string_view key) {
    charge(key.size());
    auto found = look_up(stored(key));
    if (found && is_over(found->expires)) found.reset();
    return found;
  }
  // All bytes of the value that find() returned last, or those from `first` on.
  std::string_view read(const value& v) { return read(v, 0, v.size); }
  std::string_view read(const value& v, size_t first, size_t count) {
    charge(2 * count);
    return bytes_of(v, first, count);
  }
  // Inserts or replaces. `bytes` must not be part of a value that find() returned. A collection
  // that was there is dropped.
  void put(std::string_view key, std::string_view bytes, log_time expires = {},
           value_type type = value_type::string) {
    if (journal_ != nullptr && has_expired(key)) note_expired(key);
    key = note_change(key, bytes.size(), expires ? change::written_to_expire : change::written);
    release(key);
    has_collections_ |= type != value_type::string;
    write(key, bytes, expires, type);
    added_ += bytes.size();
    if (type == value_type::hash) reschedule(key, {}, first_deadline_in(bytes));
  }
  // As put() for a new key of a snapshot, which has the schedule too.
  void restore(std::string_view key, std::string_view bytes, log_time expires, value_type type) {
    has_collections_ |= type != value_type::string;
    write(note_change(key, bytes.size(), change::written), bytes, expires, type);
  }
  // The collection at a key has changed, or is new. It expires when it did. One without bytes is
  // removed.
  void update(std::string_view key, value_type type, std::string_view bytes);
  // Removes a key, but not the pages of its collection.
  void forget(std::string_view key);
  // Appends to the value of a key that find() finds. Returns the new size.
  size_t append(std::string_view key, std::string_view bytes) {
    key = note_change(key, bytes.size(), change::written);
    added_ += bytes.size();
    return extend(key, bytes);
  }
  // Replaces a part of such a value, which stays as long as it is.
  void overwrite(std::string_view key, size_t first, std::string_view part) {
    write_part(note_change(key, part.size(), change::written), first, part);
  }
  // The same for when it expires; 0: never.
  void set_expiry(std::string_view key, log_time expires) {
    write_expiry(note_change(key, 0, expires ? change::expires : change::persists), expires);
  }
  // False when there was no such key.
  bool erase(std::string_view key) {
    release(stored(key));
    return discard(key, change::removed);
  }
  void clear() {
    clear_keys();
    prefixed_ = {};
    if (pages_ != nullptr) pages_->clear();
    has_collections_ = false;
  }
  // Whether a value may be something else than a string, or a page may exist. It differs between
  // replicas, so it may only save work.
  bool has_collections() const { return has_collections_; }
  void expect_collections() { has_collections_ = true; }
  pages& collections() { return *pages_; }
  meter& costs() { return pages_->costs(); }
  // While there is one, the functions above take the keys of that space. Those below always have
  // keys as they are stored.
  struct selection {
    key_space space{};
    uint8_t db = 0;  // for the journal
  };
  // Returns the one before.
  std::optional<selection> select(std::optional<selection> s) {
    return std::exchange(selected_, s);
  }
  const std::optional<selection>& selected() const { return selected_; }
  // Valid until the next call.
  std::string_view stored(std::string_view key) {
    return selected_ ? as_stored(selected_->space, key, key_buffer_) : key;
  }
  // Null: there is none. Returns the one before.
  std::vector<key_change>* record_in(std::vector<key_change>* journal) {
    return std::exchange(journal_, journal);
  }

  // The keys with a prefix: of one space, or of all.
  virtual space_size prefixed(std::optional<key_space> space = {}) const {
    return prefixed_.of(space);
  }
  uint64_t size_of(key_space space) const {
    return prefixed(space).keys + (space == key_space() ? size() - prefixed().keys : 0);
  }
  uint64_t hidden_keys() const { return size_of(directory_space) + size_of(schedule_space); }
  // The number of keys. Those that have expired count until they are removed.
  virtual uint64_t size() const = 0;
  // Grows by the bytes of new values and pages, by as many in every store.
  uint64_t added() const { return added_ + (pages_ != nullptr ? pages_->added() : 0); }
  void count_as_added(uint64_t bytes) { added_ += bytes; }

  // The schedule lists the hashes that have fields with deadlines (types/hash.h), each under its
  // earliest. The functions above keep it exact. It is the value of a hidden key, so that it is
  // buffered, saved, compared and cleared with the others.
  bool has_schedule() const { return prefixed(schedule_space).keys != 0; }
  deadlines schedule();
  // The earliest deadline of all fields, or of those in a value that find() returned last; 0: none.
  log_time first_deadline();
  log_time first_deadline(const value& v);

  // Gets the hash of each key that is written or deleted, but not by clear() or by its expiry.
  using observer = std::function<void(uint64_t hash)>;
  // Returns the one before.
  observer observe(observer on_change) { return std::exchange(on_change_, std::move(on_change)); }

  // The time of the calls that follow. It never goes back.
  void set_time(log_time now) { now_ = std::max(now_, now); }
  log_time time() const { return now_; }

  // Visits keys in the order of their hashes, and keys with the same hash in the order of their
  // bytes. Begins at the hash `cursor`, which is 0 at first. Stops when `count` keys were passed or
  // `go_on()` returns false, but never between keys with the same hash. Returns the next cursor, or
  // 0 at the end. So a key that exists throughout is visited exactly once, whatever changes between
  // two calls.
  virtual uint64_t scan(uint64_t cursor, uint64_t count,
                        absl::FunctionRef<void(std::string_view key)> visit,
                        absl::FunctionRef<bool()> go_on) const = 0;

  // A hint that the keys with these hashes are needed next. It changes nothing and is not charged.
  virtual void fetch(std::span<const uint64_t> /*hashes*/) const {}

  // The top 48 bits of XXH3, whose output is fixed for ever.
  static uint64_t hash_of(std::string_view key);

 protected:
  struct removed {
    log_time expires;
  };
  // Times are whole milliseconds, so a key that expires now has up to one left.
  bool is_over(log_time expires) const { return expires && expires < now_; }
  void count(std::string_view key, space_size more) {
    if (has_prefix(key)) prefixed_.add(space_of(key), more);
  }
  space_sizes& prefixed_sizes() { return prefixed_; }
  // Drops the pages of the collection at a key that is about to go.
  void release(std::string_view key) {
    if (has_collections_) drop_pages(key);
  }

 private:
  friend class buffered_database;
  using change = key_change::kind;

  // These know nothing of the time.
  virtual std::optional<value> look_up(std::string_view key) = 0;
  virtual void write(std::string_view key, std::string_view bytes, log_time expires,
                     value_type type) = 0;
  virtual size_t extend(std::string_view key, std::string_view bytes) = 0;
  virtual void write_part(std::string_view key, size_t first, std::string_view part) = 0;
  virtual void write_expiry(std::string_view key, log_time expires) = 0;
  virtual std::optional<removed> remove(std::string_view key) = 0;
  virtual std::string_view load(size_t /*first*/, size_t /*count*/) { return {}; }
  virtual void clear_keys() = 0;

  std::string_view bytes_of(const value& v, size_t first, size_t count) {
    if (v.bytes == nullptr) return load(first, count);
    return std::string_view(v.bytes, v.size).substr(first, count);
  }
  void charge(size_t bytes) {
    if (pages_ != nullptr) pages_->costs().charge_access(bytes);
  }
  // Returns the key as it is stored.
  std::string_view note_change(std::string_view key, size_t bytes, change what) {
    charge(key.size() + 2 * bytes);
    if (on_change_ || journal_ != nullptr) tell(key, what);
    return stored(key);
  }
  void tell(std::string_view key, change what);
  bool has_expired(std::string_view key);
  void note_expired(std::string_view key);
  bool discard(std::string_view key, change what);
  void drop_pages(std::string_view key);
  static log_time first_deadline_in(std::string_view hash);
  std::string_view roots_of_schedule();
  void reschedule(std::string_view key, log_time from, log_time to);

  pages* const pages_;
  observer on_change_;
  std::optional<selection> selected_;
  std::string key_buffer_;
  std::vector<key_change>* journal_ = nullptr;
  space_sizes prefixed_;
  bool has_collections_ = false;
  uint64_t added_ = 0;
  log_time now_;
};

class store : public database {
 public:
  using database::database;

  // What a key or a page counts for in used(), beside its bytes.
  static constexpr uint64_t overhead = 128;
  // The size of keys, values and pages, equal in every store, and near their size in memory.
  virtual uint64_t used() const = 0;

  // How many keys expire at some time, and when the next one does: 0 for never. It may be earlier
  // if a key was changed since the last call of remove_expired().
  virtual uint64_t expiring() const = 0;
  virtual log_time next_expiry() const = 0;
  // Removes up to `most` keys that have expired, the one that expired first before the others.
  virtual void remove_expired(size_t most) = 0;
  // Up to `most` of the keys that expire, in that order.
  virtual std::vector<std::string> first_to_expire(size_t most) const = 0;
};

}  // namespace troupe::kv
