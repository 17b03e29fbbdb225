// The rows in `ctl entity` and in an export, as JSON.
#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

// An object with the number of the entity's rows of each type, and the first ones.
absl::StatusOr<std::string> report_rows(const shard_store& store, const entity_id& owner);

inline constexpr size_t full_export_page = 64 << 10;

// Among the rows of one entity. The default is before all.
struct row_position {
  type_hash type = 0;
  std::string ordered_key = {};
  friend auto inspect(auto& f, row_position& p) { return f(p.type, p.ordered_key); }
};

// Adds a line for each of the entity's rows until the page is full. Returns the first that is left.
absl::StatusOr<std::optional<row_position>> export_rows(const shard_store& store,
                                                        const entity_id& owner,
                                                        const row_position& from,
                                                        std::string& lines);

}  // namespace troupe::entity_detail
