#include "actors/entities/outside/row_report.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/entities/program/row_keys.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/types/json/json.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

row_set stored_set(const shard_store& store, type_hash type, const std::string& owner) {
  const auto* sets = store.table_of(table_of_sets(type));
  const auto found = sets != nullptr ? sets->find(owner) : std::nullopt;
  return found ? row_set::decode(found->bytes) : row_set();
}

// The row is as the next handler would get it, so it is migrated.
absl::StatusOr<std::string> members_of_row(const shard_store& store, type_hash type,
                                           std::string_view ordered_key,
                                           const entity_table::stored& stored) {
  const auto& own = store.program().at(type);
  TROUPE_TRY_LET(const auto bytes, store.table_of(type)->load(stored, own));
  TROUPE_TRY_LET(const auto key, codec::to_json(*own.key, from_ordered_key(*own.key, ordered_key)));
  TROUPE_TRY_LET(const auto row, codec::to_json(own.parsed.value(), bytes));
  return absl::StrCat(R"("row_key":)", key, R"(,"row":)", row);
}

absl::StatusOr<std::string> report_set(const shard_store& store, type_hash type,
                                       const std::string& owner) {
  constexpr size_t max_listed = 100, max_bytes = 1 << 20;
  const auto set = stored_set(store, type, owner);
  std::string first;
  absl::Status failure;
  size_t count = 0;
  const auto add = [&](std::string_view key, const entity_table::stored& stored) {
    const auto members = members_of_row(store, type, row_address(key).ordered_key, stored);
    failure = members.status();
    absl::StrAppend(&first, first.empty() ? "{" : ",{", members.value_or(""), "}");
    return failure.ok() && ++count < max_listed && first.size() < max_bytes;
  };
  if (set.size != 0) store.table_of(type)->scan(set.range(owner), add);
  TROUPE_TRY(failure);
  return absl::StrCat(R"({"count":)", set.size, R"(,"first":[)", first, "]}");
}

// Returns the key of the first row that is left, if any.
absl::StatusOr<std::optional<std::string>> export_set(const shard_store& store,
                                                      const entity_id& owner,
                                                      const row_position& from,
                                                      std::string& lines) {
  using codec::json_of_text;
  std::optional<std::string> left;
  const auto set = stored_set(store, from.type, owner.key);
  if (set.size == 0) return left;
  const auto head = absl::StrCat(R"({"type":)", json_of_text(store.program().at(owner.type).name),
                                 R"(,"key":)", json_of_text(owner.key), R"(,"row_type":)",
                                 json_of_text(store.program().at(from.type).names.back()), ",");
  auto range = set.range(owner.key);
  range.from = std::max(range.from, set.prefix(owner.key) + from.ordered_key);
  absl::Status failure;
  store.table_of(from.type)->scan(range, [&](auto key, const auto& stored) {
    const auto at = row_address(key).ordered_key;
    if (lines.size() >= full_export_page) left = at;
    if (left) return false;
    const auto members = members_of_row(store, from.type, at, stored);
    failure = members.status();
    absl::StrAppend(&lines, head, members.value_or(""), R"(,"version":)",
                    store.own_version_of(owner.type), "}\n");
    return failure.ok();
  });
  TROUPE_TRY(failure);
  return left;
}

}  // namespace

absl::StatusOr<std::string> report_rows(const shard_store& store, const entity_id& owner) {
  std::string members;
  for (const auto& [any, type] : store.program().at(owner.type).rows) {
    TROUPE_TRY_LET(const auto set, report_set(store, type, owner.key));
    absl::StrAppend(&members, members.empty() ? "" : ",",
                    codec::json_of_text(store.program().at(type).names.front()), ":", set);
  }
  return absl::StrCat("{", members, "}");
}

absl::StatusOr<std::optional<row_position>> export_rows(const shard_store& store,
                                                        const entity_id& owner,
                                                        const row_position& from,
                                                        std::string& lines) {
  for (const auto& [type, owner_type] : store.row_owners()) {
    if (type < from.type || owner_type != owner.type || store.program().find(type) == nullptr)
      continue;
    TROUPE_TRY_LET(auto left,
                   export_set(store, owner, type == from.type ? from : row_position{type}, lines));
    if (left) return row_position{type, *std::move(left)};
  }
  return std::nullopt;
}

}  // namespace troupe::entity_detail
