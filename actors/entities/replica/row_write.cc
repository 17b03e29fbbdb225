#include "actors/entities/replica/row_write.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/entities/program/row_keys.h"
#include "actors/entities/replica/merged_scan.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/protocol/messages/errors.h"
#include "actors/runtime/compat/errors.h"

namespace troupe::entity_detail {
namespace {

// What each access counts beside its bytes, so that the limits also bound their number.
constexpr size_t row_access_bytes = 64;
// Stands for the program's own types, in which the changes are.
constexpr uint64_t own_layout = UINT64_MAX;

std::optional<entity_table::stored> stored_in_change(const std::optional<std::string>& value) {
  return value ? std::optional(entity_table::stored{own_layout, *value}) : std::nullopt;
}

// The result is valid until the next change.
std::optional<entity_table::stored> find_changed(const row_changes& changes,
                                                 const shard_draft& below,
                                                 const entity_id& record) {
  const auto own = changes.records.find(record);
  return own != changes.records.end() ? stored_in_change(own->second) : below.find_record(record);
}

std::string load_row(row_write& write, const shard_store& store, type_hash type,
                     const entity_table::stored& row) {
  if (row.layout == own_layout) return std::string(row.bytes);
  auto loaded = store.table_of(type)->load(row, store.program().at(type));
  if (!loaded.ok()) write.refuse_unloadable(std::string(loaded.status().message()));
  return *std::move(loaded);
}

int64_t memory_of_row(const entity_id& record, std::string_view row) {
  return static_cast<int64_t>(entity_table::overhead + record.key.size() + row.size());
}

}  // namespace

void row_write::refuse(caf::error why) {
  if (!failure_) failure_ = std::move(why);
  throw refusal(compat::to_plain(failure_).text);
}

void row_write::refuse_unloadable(std::string_view why) {
  refuse(make_error(raft_errc::invalid, "a row cannot be loaded: " + std::string(why)));
}

void row_write::count_read(size_t bytes) {
  read_bytes_ += row_access_bytes + bytes;
  if (const auto limit = shard_.program().at(owner_.type).limits.read_row_bytes;
      read_bytes_ > limit)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a handler reads at most ", limit, " bytes of rows")));
}

void row_write::count_written(size_t bytes) {
  written_bytes_ += row_access_bytes + bytes;
  if (written_bytes_ > entity_limits::written_row_bytes)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a handler writes at most ", entity_limits::written_row_bytes,
                                   " bytes of rows")));
}

type_hash row_write::type_of(type_hash row) {
  const auto& owner = shard_.program().at(owner_.type);
  const auto found = owner.rows.find(row);
  if (found != owner.rows.end()) return found->second;
  refuse(make_error(raft_errc::invalid, owner.name + " does not list this type in `rows`"));
}

// -- records --------------------------------------------------------------------------------------

std::optional<row_set> row_write::set_of(type_hash type) const {
  const auto stored = find_changed(changes_, shard_, {table_of_sets(type), owner_.key});
  return stored ? std::optional(row_set::decode(stored->bytes)) : std::nullopt;
}

void row_write::keep_set(type_hash type, const row_set& set) {
  changes_.records[{table_of_sets(type), owner_.key}] =
      set.size != 0 ? std::optional(codec::encode(set)) : std::nullopt;
}

std::string row_write::ordered(type_hash type, std::string_view key) const {
  return to_ordered_key(*shard_.program().at(type).key, key);
}

// A scan has found no row beyond this one. If the handler is a write, later scans begin there.
void row_write::narrow(type_hash type, std::string_view outermost, bool is_highest) {
  auto set = set_of(type).value();
  if (auto& bound = is_highest ? set.highest : set.lowest;
      std::exchange(bound, outermost) != outermost)
    keep_set(type, set);
}

// -- reading --------------------------------------------------------------------------------------

uint64_t row_write::size(type_hash type) {
  count_read(0);
  return set_of(type).value_or(row_set()).size;
}

std::optional<std::string> row_write::get(type_hash type, std::string_view key) {
  count_read(key.size());
  const auto set = set_of(type);
  const auto at = ordered(type, key);
  if (!set || !set->may_have(at)) return std::nullopt;
  const auto stored = find_changed(changes_, shard_, {type, set->prefix(owner_.key) + at});
  if (!stored) return std::nullopt;
  auto row = load_row(*this, shard_.store(), type, *stored);
  count_read(row.size());
  return row;
}

void row_write::scan(type_hash type, const encoded_row_range& range, row_sink sink) {
  count_read(0);
  const auto set = set_of(type);
  if (!set || range.limit == 0) return;
  const auto prefix = set->prefix(owner_.key);
  const auto all = set->range(owner_.key);
  key_range keys{all.from, all.before, range.is_backward};
  if (range.from) keys.from = std::max(keys.from, prefix + ordered(type, *range.from));
  if (range.after) keys.from = std::max(keys.from, prefix + ordered(type, *range.after) + '\0');
  if (range.before) keys.before = std::min(keys.before, prefix + ordered(type, *range.before));
  const auto& key_type = *shard_.program().at(type).key;
  const auto* table = shard_.store().table_of(type);
  auto left = range.limit;
  std::optional<std::string> first;
  scan_merged(
      changes_.records, type, keys, stored_in_change,
      [&](entity_table::visitor visit) { shard_.scan_records(type, keys, visit); },
      [&](std::string_view record, const entity_table::stored& stored) {
        if (!first) first = record.substr(prefix.size());
        const auto key = from_ordered_key(key_type, record.substr(prefix.size()));
        const bool is_ready = stored.layout == own_layout || table->loads_unchanged(stored);
        const auto converted = is_ready ? "" : load_row(*this, shard_.store(), type, stored);
        const auto row = is_ready ? stored.bytes : converted;
        count_read(key.size() + row.size());
        sink(key, row);
        return --left > 0;
      });
  if (first && (range.is_backward ? keys.before == all.before : keys.from == all.from))
    narrow(type, *first, range.is_backward);
}

// -- writing --------------------------------------------------------------------------------------

void row_write::put(type_hash type, std::string_view key, std::string row) {
  // A request in an old log had this result.
  if (!shard_.store().has_outcomes()) refuse(rollout_error("rows require cluster version 6"));
  if (key.size() > entity_limits::row_key_bytes)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("the key of a row has at most ", entity_limits::row_key_bytes,
                                   " bytes, not ", key.size())));
  if (const auto& described = shard_.program().at(type); described.limits.checks_written_states)
    if (auto why = check_state(described, row)) refuse(std::move(why));
  const auto at = ordered(type, key);
  const auto set = set_of(type).value_or(row_set{shard_.next_generation(type), 0, at, at});
  entity_id record{type, set.prefix(owner_.key) + at};
  count_written(record.key.size() + row.size());
  const auto before = set.may_have(at) ? find_changed(changes_, shard_, record) : std::nullopt;
  changes_.growth +=
      memory_of_row(record, row) - (before ? memory_of_row(record, before->bytes) : 0);
  changes_.records[std::move(record)] = std::move(row);
  if (!before)
    keep_set(type,
             {set.generation, set.size + 1, std::min(set.lowest, at), std::max(set.highest, at)});
}

bool row_write::erase(type_hash type, std::string_view key) {
  const auto at = ordered(type, key);
  auto set = set_of(type).value_or(row_set());
  entity_id record{type, set.prefix(owner_.key) + at};
  count_written(record.key.size());
  const auto before = set.may_have(at) ? find_changed(changes_, shard_, record) : std::nullopt;
  if (!before) return false;
  changes_.growth -= memory_of_row(record, before->bytes);
  changes_.records[std::move(record)] = std::nullopt;
  --set.size;
  keep_set(type, set);
  return true;
}

// A set that this write has begun has no other rows, and its generation stays free.
void row_write::clear(type_hash type) {
  count_written(0);
  const auto set = set_of(type);
  if (!set) return;
  const auto all = range_of_prefix(set->prefix(owner_.key));
  auto& records = changes_.records;
  records.erase(records.lower_bound({type, all.from}), records.lower_bound({type, all.before}));
  if (set->generation != shard_.next_generation(type))
    records[erased_set{shard_.store().content().last_number, type, all.from}.record()] = all.from;
  changes_.growth -= static_cast<int64_t>(set->size * entity_table::overhead);
  keep_set(type, {});
}

}  // namespace troupe::entity_detail
