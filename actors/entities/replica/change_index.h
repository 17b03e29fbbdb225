// The keys of one type of entity in the order of their last changes, for its feed.
//
// All replicas give a change the same number. But only one whose program has the feed keeps the
// order and the erasures, so the digest leaves those out.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "absl/container/btree_map.h"
#include "actors/cow_map.h"
#include "actors/entities/store/record_store.h"
#include "actors/programs/served_clock.h"

namespace troupe::entity_detail {

class change_index {
 public:
  // Beyond this the oldest erasures are forgotten early.
  static constexpr size_t max_erasure_bytes = 64 << 20;

  // From now on it keeps the order. The caller then adds the keys that are stored.
  void begin(uint64_t retention_ms, record_store& records);
  bool has_begun() const { return retention_ms_ != 0; }

  uint64_t take_number() { return ++last_; }
  // The number 0 is that of a state which was never logged, and is ignored.
  void add_stored(uint64_t number, const std::string& key);
  void remove_stored(uint64_t number, const std::string& key);
  void add_erased(const std::string& key, served_time now);
  // Forgets a few erasures that are past their retention.
  void expire(served_time now);

  uint64_t last() const { return last_; }
  uint64_t forgotten_up_to() const { return forgotten_up_to_; }
  // Visits the keys whose last change has a later number, while `visit` returns true.
  void scan_stored(uint64_t after,
                   absl::FunctionRef<bool(uint64_t number, const std::string& key)> visit) const;
  // By their numbers. Each has its served time and its key.
  const auto& erased() const { return erased_; }
  size_t stored_bytes() const { return stored_bytes_; }
  size_t erased_bytes() const { return erased_bytes_; }

  friend auto inspect(auto& f, change_index& i) {
    return f(i.last_, i.forgotten_up_to_, i.erased_bytes_, i.erased_);
  }

 private:
  uint64_t last_ = 0, forgotten_up_to_ = 0, erased_bytes_ = 0;
  cow_map<uint64_t, std::pair<uint64_t, std::string>> erased_;
  // These are not saved.
  uint64_t retention_ms_ = 0;
  // The order is in one of these. In memory a record_map would take more than twice the space.
  absl::btree_map<uint64_t, std::string> stored_;
  std::unique_ptr<record_map> stored_on_disk_;
  size_t stored_bytes_ = 0;
};

}  // namespace troupe::entity_detail
