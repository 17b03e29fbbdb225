// A database over a store that keeps all changes to itself, until they are committed or discarded.
// So a command, or a transaction, can be given up at any point.
//
// A buffer may spill: it then writes new pages to the store early, where nothing refers to them
// yet, so that a large collection is not all in memory. The charges are the same.
//
// The store must not change otherwise in between. One thread at a time.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "tools/node/kv/store/insertion_map.h"
#include "tools/node/kv/store/merged_scan.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

class buffered_pages final : public pages {
 public:
  buffered_pages(pages& base, bool may_spill) : base_(base), may_spill_(may_spill) {}

  std::optional<std::string_view> find(page_id id) override;
  void write(page_id id, std::string_view bytes) override { change(id, bytes); }
  void remove(page_id id) override { change(id, std::nullopt); }
  void clear() override;
  uint64_t used() const override { return base_.used(); }

  bool has_changes() const { return !changes_.empty(); }
  void commit();
  void remove_spilled();
  void discard();

 private:
  struct page {
    std::optional<std::string> bytes;  // nothing: it is removed, or spilled
    size_t size = 0;
    bool is_spilled = false;
  };

  void change(page_id id, std::optional<std::string_view> bytes);
  void spill(page_id up_to);
  void on_missing(page_id id) override { base_.on_missing(id); }

  pages& base_;
  const bool may_spill_;
  absl::flat_hash_map<page_id, page> changes_;
  bool cleared_ = false;
  page_id spilled_up_to_{};  // 0: nothing was spilled
  uint64_t added_when_spilled_ = 0;
};

class buffered_database final : public database {
 public:
  enum class spilling : uint8_t { never, allowed };

  explicit buffered_database(database& base, spilling s = spilling::never)
      : database(&buffered_pages_),
        base_(base),
        buffered_pages_(base.collections(), s == spilling::allowed) {}
  buffered_database(const buffered_database&) = delete;

  void begin(uint64_t max_work, uint64_t max_memory);
  bool has_changes() const {
    return cleared_ || !changes_.empty() || buffered_pages_.has_changes();
  }
  // Whether committing would write a value or a page.
  bool adds_data() const;
  // As they are stored, in order.
  std::vector<std::string_view> changed_keys() const;
  void commit();
  // Must come before discard() if the buffer may spill and was not committed.
  void remove_spilled() { buffered_pages_.remove_spilled(); }
  void discard();

  uint64_t size() const override { return keys_; }
  // Only the keys are counted.
  space_size prefixed(std::optional<key_space> space) const override {
    return database::prefixed(space) += cleared_ ? space_size() : base_.prefixed(space);
  }
  void fetch(std::span<const uint64_t> hashes) const override { base_.fetch(hashes); }
  // Without this, a scan passes over all changes, is charged for them, and has the changed keys
  // last in its page. Transactions in the log depend on that; the scans of scripts are not in the
  // log.
  void use_merged_scans() { merges_scans_ = true; }
  uint64_t scan(uint64_t cursor, uint64_t count,
                absl::FunctionRef<void(std::string_view key)> visit,
                absl::FunctionRef<bool()> go_on) const override;

 private:
  struct change {
    bool exists = false;
    log_time expires;
    value_type type = value_type::string;
    size_t size = 0;
    // A long value is not copied for a small change: it is the store's, which has `stored` bytes,
    // below some chunks. 0: it is in `bytes`.
    size_t stored = 0;
    std::map<size_t, std::string> chunks;  // by their offset
    std::string bytes;
    uint64_t held = 0;  // in the meter
  };

  std::optional<value> look_up(std::string_view key) override;
  void write(std::string_view key, std::string_view bytes, log_time expires,
             value_type type) override;
  size_t extend(std::string_view key, std::string_view bytes) override;
  void write_part(std::string_view key, size_t first, std::string_view part) override;
  void write_expiry(std::string_view key, log_time expires) override {
    edit(key).expires = expires;
  }
  std::optional<removed> remove(std::string_view key) override;
  std::string_view load(size_t first, size_t count) override;
  void clear_keys() override;

  std::optional<value> stored_value(std::string_view key);
  merged_scan& merged() const;
  change& edit(std::string_view key);
  void forget_value(std::string_view key, change& c);
  void hold(change& c, uint64_t bytes);
  void read_stored(std::string_view key, const change& c, size_t first, size_t count,
                   std::string& out);
  void commit(std::string_view key, const change& c);

  database& base_;
  mutable buffered_pages buffered_pages_;  // a scan charges its meter
  insertion_map<change> changes_;
  std::vector<uint64_t> changed_hashes_;       // for the store's observer
  mutable std::optional<merged_scan> merged_;  // from the first scan of changes on
  bool cleared_ = false, merges_scans_ = false;
  uint64_t keys_ = 0;
  const std::pair<const std::string, change>* found_ = nullptr;  // last; null: in the store
  std::string loaded_;
};

}  // namespace troupe::kv
