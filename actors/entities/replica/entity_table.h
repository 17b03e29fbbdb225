// The stored entities or rows of one type, as bytes. Replicated state.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/entities/program/shard_program.h"
#include "actors/entities/replica/change_index.h"
#include "actors/entities/replica/run_index.h"
#include "actors/entities/store/record_store.h"

namespace troupe::entity_detail {

class value_stream;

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
    uint64_t change = 0;                                 // as in change_index
    std::shared_ptr<const std::string> owner = nullptr;  // as in record_value
  };
  // As in record_map. The state is valid during the call.
  using visitor = absl::FunctionRef<bool(std::string_view key, const stored& state)>;

  // `records` must outlive the table. `schema` is that of this program.
  entity_table(record_store& records, std::string schema)
      : records_(&records), layouts_{{std::move(schema)}}, states_(records.make_map()) {}

  size_t size() const { return size_; }
  std::optional<stored> find(const std::string& key) const;
  void prefetch(std::span<const std::string> keys) const;
  void scan(const key_range& range, visitor visit) const;
  // The first key from this one on; empty if there is none.
  std::string first_key_from(std::string key) const;
  // The state must be in the newest layout.
  void put(const std::string& key, std::string_view state);
  void erase(const std::string& key, served_time now);
  // The feed does not learn of these.
  void erase_range(const key_range& range);
  // What it takes in its record_store, about.
  size_t bytes() const {
    return bytes_ + changes_.stored_bytes() + (run_index_ ? run_index_->bytes() : 0) +
           (records_->is_on_disk() ? 0 : size_ * overhead);
  }

  // Begins the change_index and the run_index that this type needs, unless they have begun.
  void begin_indexes(const entity_type& of);
  change_index& changes() { return changes_; }
  const change_index& changes() const { return changes_; }

  // These three are for the table of a workflow.
  const run_counts& runs() const { return runs_; }
  run_summary summary_of(std::string_view key, const stored& state) const;
  run_page list(const list_runs& what) const {
    return run_index_ ? run_index_->list(*this, what) : run_page();
  }

  // From now on states are logged with this schema and version. The schema is empty until one is
  // agreed.
  void agree(const std::string& schema, uint64_t version);
  uint64_t newest_layout() const { return layouts_.size() - 1; }
  bool has_agreed_layout() const { return newest_layout() != computed_layout; }
  uint64_t version() const { return layouts_.back().version; }
  uint64_t oldest_stored_version() const;
  // Converts the state to the program's type, and migrates it to version().
  absl::StatusOr<std::string> load(const stored& state, const entity_type& as) const;
  // Whether an earlier load() has shown that it would return the same bytes.
  bool loads_unchanged(const stored& state) const {
    const auto& from = layouts_[state.layout];
    return from.version == version() && from.to_own && from.to_own->ok() &&
           (*from.to_own)->keeps_bytes();
  }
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
    return is_retired_ && size_ != 0 ? migrates_from_.value_or("") : migrates_from_;
  }
  void begin_migration();
  // A new leader may begin a pass that this replica has seen completed.
  void continue_migration(const std::optional<std::string>& from) {
    if (migrates_from_ || is_retired_) migrates_from_ = from;
  }

  void save(codec::image& into) const;
  // Precondition: it is empty.
  absl::Status restore(value_stream& from);
  // Adds the table as a map from each key to what `put` appends for its state.
  void add_to(codec::image& into, std::function<void(const stored&, std::string&)> put) const;

 private:
  struct layout {
    std::string schema;
    uint64_t version = 0;
    // These are derived.
    size_t states = 0;
    mutable std::optional<absl::StatusOr<codec::conversion>> to_own = {};
    mutable std::optional<codec::schema> parsed = {};

    friend auto inspect(auto& f, layout& l) { return f(l.schema, l.version); }
  };

  static stored unpack(std::string_view value);
  void count(const std::string& key, std::string_view value, int sign);
  void add_records(codec::image& into,
                   std::function<void(std::string_view value, std::string&)> put) const;

  record_store* records_;
  std::vector<layout> layouts_;
  // Each value is the number of a layout, that of its last change, and then the state.
  std::unique_ptr<record_map> states_;
  change_index changes_;
  std::optional<run_index> run_index_;
  size_t size_ = 0, bytes_ = 0;
  run_counts runs_ = {};
  bool is_retired_ = false;  // it follows from the agreed types
  std::optional<std::string> migrates_from_;
};

}  // namespace troupe::entity_detail
