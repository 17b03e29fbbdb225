// The groups that read a stream, their consumers, and the entries that are pending: delivered to a
// consumer and not acknowledged.
//
// All are in one tree, each kind in the order in which Redis lists it. A pending entry is there
// twice, for its group and for its consumer, so both are counted and searched in as many steps as
// the tree is high.
//
// Names that are returned are valid until the next call. A `visit` may read, but not change
// anything; the walk ends when it returns false. One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "proto/ids.h"
#include "tools/node/kv/store/tree.h"
#include "tools/node/kv/types/stream_id.h"

namespace troupe::kv {

class consumer_groups {
 public:
  // How far a group has read.
  struct position {
    static constexpr int64_t unknown = -1;

    stream_id last;
    int64_t entries_read = unknown;  // of all that were ever added
  };
  struct pending {
    stream_id id;
    std::string_view consumer;
    log_time delivered;  // the last time
    uint64_t deliveries = 0;
  };
  // A whole group, or one of its consumers.
  struct owner {
    std::string_view group;
    std::optional<std::string_view> consumer = std::nullopt;
  };

  // As for a tree.
  consumer_groups(pages& in, std::string_view& roots) : records_(in, roots) {}
  void append_to(std::string& roots) const { records_.append_to(roots); }

  uint64_t size() const;
  std::optional<position> find(std::string_view group) const;
  void walk(absl::FunctionRef<bool(std::string_view group, position)> visit) const;
  void put(std::string_view group, position p);
  // With its consumers and pending entries. Returns whether it was there.
  bool erase(std::string_view group);

  uint64_t count_consumers(std::string_view group) const;
  bool has_consumer(std::string_view group, std::string_view consumer) const;
  void walk_consumers(
      std::string_view group,
      absl::FunctionRef<bool(std::string_view consumer, log_time seen)> visit) const;
  void put_consumer(std::string_view group, std::string_view consumer, log_time seen);
  // With its pending entries. Returns how many these were.
  uint64_t erase_consumer(std::string_view group, std::string_view consumer);

  uint64_t count_pending(owner of) const;
  std::optional<pending> find_pending(std::string_view group, stream_id id) const;
  // Of a group that has some; `rank` is below count_pending().
  stream_id pending_at(std::string_view group, uint64_t rank) const;
  void walk_pending(owner of, stream_id first, absl::FunctionRef<bool(pending)> visit) const;
  // Takes the entry from the consumer that had it. The new one must be in the group.
  void put_pending(std::string_view group, pending p);
  // Returns whether it was there.
  bool erase_pending(std::string_view group, stream_id id);

 private:
  struct ranks {
    uint64_t first, count;
  };

  ranks with_prefix(std::string prefix) const;
  // From the key `prefix` + `from` on. `visit` gets the keys without the prefix.
  void walk_records(const std::string& prefix, std::string_view from,
                    absl::FunctionRef<bool(tree::entry)> visit) const;

  tree records_;
};

}  // namespace troupe::kv
