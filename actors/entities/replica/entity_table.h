// The stored entities of one type, as bytes. Replicated state.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/cow_map.h"
#include "actors/entities/program/shard_program.h"
#include "actors/entities/replica/change_index.h"

namespace troupe::entity_detail {

class entity_table {
 public:
  // The layout of the states that a replica has computed by itself, from a log of requests. Their
  // bytes may differ between the replicas. All other states were in the log.
  static constexpr uint64_t computed_layout = 0;
  // What an entity takes in memory beside its key and state.
  static constexpr size_t overhead = 140;

  struct stored {
    uint64_t layout = computed_layout;
    std::string_view bytes;
    uint64_t change = 0;  // as in change_index
  };
  // Each value is the number of a layout, that of its last change, and then the state.
  using state_map = cow_map<std::string, std::string>;
  static stored unpack(std::string_view value);

  entity_table() = default;
  // `schema` is that of this program.
  explicit entity_table(std::string schema) : layouts_{{std::move(schema)}} {}

  const state_map& states() const { return states_; }
  std::optional<stored> find(const std::string& key) const;
  // The state must be in the newest layout.
  void put(const std::string& key, std::string_view state);
  void erase(const std::string& key, log_time now);
  const run_counts& runs() const { return runs_; }  // if it is of a workflow
  size_t bytes() const { return bytes_ + changes_.bytes(); }

  // Does nothing if it has begun, or if `retention_ms` is 0.
  void begin_feed(uint64_t retention_ms);
  change_index& changes() { return changes_; }
  const change_index& changes() const { return changes_; }

  // From now on states are logged with this schema and version. The schema is empty until one is
  // agreed.
  void agree(const std::string& schema, uint64_t version);
  uint64_t newest_layout() const { return layouts_.size() - 1; }
  bool has_agreed_layout() const { return newest_layout() != computed_layout; }
  uint64_t version() const { return layouts_.back().version; }
  uint64_t oldest_stored_version() const;
  // Converts the state to the program's type, and migrates it to version().
  absl::StatusOr<std::string> load(stored state, const entity_type& as) const;
  // Brings a state in this program's types from the version `from` to that of the table.
  absl::StatusOr<std::string> migrate(std::string state, uint64_t from,
                                      const entity_type& as) const;

  // Whether the leader must log such a state again, because it was computed or has an older
  // version; or must erase it, because the type is retired.
  bool is_outdated(uint64_t layout) const {
    return is_retired_ || layout == computed_layout || layouts_[layout].version < version();
  }
  bool is_retired() const { return is_retired_; }
  void set_retired(bool is_retired) { is_retired_ = is_retired; }
  bool has_computed_states() const { return layouts_[computed_layout].states != 0; }
  // Where the leader's pass over the outdated states goes on, if one is under way. It is no part of
  // the replicated state.
  std::optional<std::string> migrates_from() const {
    return is_retired_ && !states_.empty() ? "" : migrates_from_;
  }
  void begin_migration();
  // A new leader may begin a pass that this replica has seen completed.
  void continue_migration(const std::optional<std::string>& from) {
    if (migrates_from_) migrates_from_ = from;
  }

  // Call it after `inspect` has loaded the table. Returns whether the table is well formed.
  bool recount();
  friend auto inspect(auto& f, entity_table& t) { return f(t.layouts_, t.states_, t.changes_); }

 private:
  struct layout {
    std::string schema;
    uint64_t version = 0;
    // These are derived.
    size_t states = 0;
    mutable std::optional<absl::StatusOr<codec::conversion>> to_own = {};

    friend auto inspect(auto& f, layout& l) { return f(l.schema, l.version); }
  };

  void count(const std::string& key, const std::string& value, int sign);

  std::vector<layout> layouts_;
  state_map states_;
  change_index changes_;
  size_t bytes_ = 0;
  run_counts runs_ = {};
  bool is_retired_ = false;  // it follows from the agreed types
  std::optional<std::string> migrates_from_;
};

}  // namespace troupe::entity_detail
