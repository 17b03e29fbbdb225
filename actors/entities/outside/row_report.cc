#include "actors/entities/outside/row_report.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "actors/entities/program/row_keys.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/replicated/json/json.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

std::optional<row_set> stored_set(const shard_store& store, type_hash type,
                                  const std::string& owner) {
  const auto* sets = store.table_of(table_of_sets(type));
  const auto found = sets != nullptr ? sets->find(owner) : std::nullopt;
  return found ? codec::decode<row_set>(found->bytes) : std::nullopt;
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
  const auto set = stored_set(store, type, owner).value_or(row_set());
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

// It goes from set to set, and so never meets a row that only waits for its purge.
absl::StatusOr<exported_page> export_rows(const shard_store& store, type_hash type,
                                          const std::string& after) {
  using codec::json_of_text;
  constexpr size_t full_page = 64 << 10;
  exported_page page;
  if (store.table_of(type) == nullptr) return page;
  const auto& own = store.program().at(type);
  absl::Status failure;
  const auto add_row = [&](std::string_view key, const entity_table::stored& stored) {
    const row_address at(key);
    const auto members = members_of_row(store, type, at.ordered_key, stored);
    if (!members.ok())
      failure = absl::FailedPreconditionError(
          absl::StrCat(own.name, " ", at.owner, ": ", members.status().message()));
    absl::StrAppend(&page.lines, R"({"type":)", json_of_text(store.program().at(own.owner).name),
                    R"(,"key":)", json_of_text(at.owner), R"(,"row_type":)",
                    json_of_text(own.names.back()), ",", members.value_or(""), R"(,"version":)",
                    store.own_version_of(own.owner), "}\n");
    page.last_key = key;
    return failure.ok() && page.lines.size() < full_page;
  };
  const row_address last(after);
  store.table_of(table_of_sets(type))->scan({last.owner}, [&](auto owner, const auto& stored) {
    const auto set = codec::decode<row_set>(stored.bytes).value();
    auto rows = set.range(std::string(owner));
    if (owner == last.owner)
      rows.from = set.prefix(last.owner) + std::string(last.ordered_key) + '\0';
    store.table_of(type)->scan(rows, add_row);
    return failure.ok() && page.lines.size() < full_page;
  });
  TROUPE_TRY(failure);
  return page;
}

}  // namespace troupe::entity_detail
