// When each key was last written that some client has watched. WATCH is a log entry and returns
// that index, and EXEC brings it back (guards.h). So clients leave nothing to clean up, and a
// watch lasts through a leader change.
//
// A key is known by its hash. Beyond a bound, the half that was watched longest ago is forgotten,
// and a transaction that still depends on such a key is not applied.
//
// Part of the replicated state. One thread at a time.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "proto/ids.h"

namespace troupe::kv {

class watches {
 public:
  struct record {
    uint64_t hash = 0;
    log_index changed;  // or first watched
    log_index watched;  // last

    bool operator==(const record&) const = default;
  };
  static constexpr size_t max_records = 1 << 17;

  // `on_change` gets the hash of each record that is added, changed or removed.
  explicit watches(std::function<void(uint64_t hash)> on_change = nullptr)
      : on_change_(std::move(on_change)) {}

  bool empty() const { return records_.empty(); }
  const record* find(uint64_t hash) const;
  // Returns record::changed.
  log_index watch(uint64_t hash, log_index now);
  void on_write(uint64_t hash, log_index now);
  // At most once for a key before each batch, so that `changed` stays behind all later writes.
  void on_change_between_entries(uint64_t hash);

  // In any order.
  std::vector<record> all() const;
  void restore(std::span<const record> all);

 private:
  void forget_older_half();

  const std::function<void(uint64_t hash)> on_change_;
  absl::flat_hash_map<uint64_t, record> records_;
};

}  // namespace troupe::kv
