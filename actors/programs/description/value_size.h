// Sizes for limits that every replica checks. During an upgrade the replicas have different
// versions of a type, and all must accept the same writes. So these sizes are the same for all
// versions: a number counts one byte, and a field that has its initial value counts nothing.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "program_types.h"

namespace troupe {

using parsed_schema = std::optional<codec::schema>;

// The size of a readable value. The fields that `agreed` has count also with their initial values,
// since programs may differ in those.
size_t size_of_value(std::string_view bytes, const parsed_schema& schema,
                     const parsed_schema& agreed = std::nullopt);

// What a waiting timer, output, call or notice counts against the bound of its table.
class entry_cost {
 public:
  // Before cluster_version::agenda_rules: by its bytes in this program's types.
  entry_cost() = default;
  entry_cost(const program_types& own, const program_types& agreed);

  size_t size_of(const std::string& entry) const;
  size_t operator()(const std::string& entry) const { return size_of(entry) + cost_of(""); }

 private:
  struct schemas;
  std::shared_ptr<const schemas> schemas_;
};

}  // namespace troupe
