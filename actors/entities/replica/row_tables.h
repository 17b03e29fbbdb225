// How rows lie in the tables of a shard. These keys and values are in logs, and never change.
//
// - Each type of row has a table. A key there is the owner's key, a generation, and the row's key.
// - A second table has a row_set for each owner that has such rows, under the owner's key.
// - All rows of a set are erased at once by erasing the set. Their range then waits in one further
//   table of the shard, until the leader has purged it in steps. The next set has another
//   generation.
#pragma once

#include <string>
#include <string_view>

#include "actors/entities/program/outcome.h"
#include "actors/entities/program/row_keys.h"
#include "actors/entities/store/record_store.h"

namespace troupe::entity_detail {

// Its own inverse.
constexpr type_hash table_of_sets(type_hash rows) { return ~rows; }
inline type_hash table_of_erased_sets() {
  static const auto id = id_of_name("troupe::erased_rows");
  return id;
}

// Needs cluster version 7. It has a record for each type that expires (leader/expiry.h).
inline type_hash table_of_ages() {
  static const auto id = id_of_name("troupe::ages");
  return id;
}

// The last byte of a prefix is below 128.
inline key_range range_of_prefix(const std::string& prefix) {
  key_range all{prefix, prefix};
  ++all.before.back();
  return all;
}

struct row_set {
  uint64_t generation = 0, size = 0;
  // No ordered key lies outside these two. On a disk, a scan passes over the traces of erased rows,
  // so a queue would get slower with each row that it has had.
  std::string lowest = {}, highest = {};

  static row_set decode(std::string_view record) { return codec::decode<row_set>(record).value(); }
  std::string prefix(const std::string& owner) const {
    return codec::encode(std::tie(owner, generation));
  }
  key_range range(const std::string& owner) const {
    return {prefix(owner) + lowest, prefix(owner) + highest + '\0'};
  }
  bool may_have(std::string_view key) const { return size != 0 && lowest <= key && key <= highest; }
  friend auto inspect(auto& f, row_set& s) { return f(s.generation, s.size, s.lowest, s.highest); }
};

// The parts of a key in a table of rows.
struct row_address {
  explicit row_address(std::string_view key) {
    codec::reader fields(key);
    static_cast<void>(fields(owner, generation));
    ordered_key = fields.unread();
  }

  std::string owner;
  uint64_t generation = 0;
  std::string_view ordered_key;
};

// The key of an erased set's record, whose value is the key from which on rows may be left. These
// records sort by their age.
struct erased_set {
  static erased_set of_record(std::string_view key) {
    return codec::decode<erased_set>(from_ordered_key(schema(), key)).value();
  }
  static const codec::schema& schema() {
    return codec::description_of<erased_set>().with_cpp_names;
  }
  entity_id record() const {
    return {table_of_erased_sets(), to_ordered_key(schema(), codec::encode(*this))};
  }

  uint64_t after_entry = 0;  // an outcome_entry::number
  type_hash type = 0;
  std::string prefix;

  friend auto inspect(auto& f, erased_set& s) { return f(s.after_entry, s.type, s.prefix); }
};

}  // namespace troupe::entity_detail
