// All that a command may depend on beside its words, so that every replica does the same.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "proto/machine_entries.h"
#include "tools/node/kv/engine/lines.h"
#include "tools/node/kv/engine/message_feed.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

// 0.1.0 and 0.2.0 have version 0, 0.3.0 has 1, and 0.4.0 has 2. README.md lists what each changes.
inline constexpr machine_version version_1{1};
inline constexpr machine_version version_2{2};
inline constexpr machine_version version_3{3};
inline constexpr version_range kv_versions{0, 3};
// That of the last release. Earlier rules only replay old logs.
inline constexpr machine_version oldest_served_kv_version = version_3;

// Seeded with the index of the log entry.
class rng {
 public:
  explicit rng(uint64_t seed = 0) : seed_(seed) {}
  uint64_t below(uint64_t bound);
  void skip(uint64_t draws) { drawn_ += draws; }

 private:
  uint64_t seed_;
  uint64_t drawn_ = 0;
};

struct context {
  database* data = nullptr;  // it has the time of the log
  machine_version version = {};
  log_index index = {};  // of the entry that is applied, or was applied last
  rng random = rng();
  log_time clock = {};  // for a query outside the log, which may be later than the last batch
  // Milliseconds that the time of the log is ahead of the dates in words and replies.
  int64_t time_offset = 0;
  // Not null: the client waits if it gets nothing, and has this number.
  const lines* waiting = nullptr;
  uint64_t client = 0;
  std::string next_ask = {};  // not empty: the words, as arguments, with which it waits from now on
  std::optional<std::string_view> group =
      std::nullopt;                 // in whose lines it waits; one of the words
  bool changes_other_keys = false;  // the command wrote keys that it does not name in its database
  bool script_has_written = false;  // while the leader runs one; never in the log

  uint8_t db = 0;
  const channels* subscribed = nullptr;
  // These differ between nodes, so they must not change a reply, a charge or the state.
  bool has_subscribers = false;
  uint32_t notifications = 0;
  uint64_t hits = 0, misses = 0;  // of the keys that read commands have looked up, for INFO
  std::vector<message> published = {};
  std::vector<invalidation> invalidated = {};

  std::string scratch = {};  // for call::keep(), which then need not allocate
};

}  // namespace troupe::kv
