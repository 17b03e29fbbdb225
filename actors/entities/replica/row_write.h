// The rows of one entity during one handler, as bytes in this program's types. It changes nothing:
// it gathers what the leader is to log.
#pragma once

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <absl/functional/function_ref.h>
#include <caf/error.hpp>

#include "../program/shard_program.h"

namespace troupe::entity_detail {

class shard_draft;
struct row_set;

struct row_changes {
  // Those of row_tables.h. A nullopt erases one.
  std::map<entity_id, std::optional<std::string>> records = {};
  int64_t growth = 0;  // in bytes, about
};

// As row_range (rows.h), with encoded keys.
struct encoded_row_range {
  std::optional<std::string> from = {}, after = {}, before = {};
  size_t limit = SIZE_MAX;
  bool is_backward = false;
};

// `type` is the id of a row_of, and keys have the bytes of the codec.
class row_write {
 public:
  // Ends the handler. The write fails with failure(), even if the handler catches this.
  struct refusal : std::runtime_error {
    using runtime_error::runtime_error;
  };
  using row_sink = absl::FunctionRef<void(std::string_view key, std::string_view row)>;

  // Both must outlive it.
  row_write(const shard_draft& shard, const entity_id& owner) : shard_(shard), owner_(owner) {}

  // The `type` for the id of a struct.
  type_hash type_of(type_hash row);

  uint64_t size(type_hash type);
  std::optional<std::string> get(type_hash type, std::string_view key);
  void scan(type_hash type, const encoded_row_range& range, row_sink sink);
  void put(type_hash type, std::string_view key, std::string row);
  bool erase(type_hash type, std::string_view key);
  // The program need not have the type.
  void clear(type_hash type);

  [[noreturn]] void refuse(caf::error why);
  [[noreturn]] void refuse_unloadable(std::string_view why = "its `inspect` refuses it");
  const caf::error& failure() const { return failure_; }
  row_changes& changes() { return changes_; }

 private:
  std::optional<row_set> set_of(type_hash type) const;
  void keep_set(type_hash type, const row_set& set);
  std::string ordered(type_hash type, std::string_view key) const;
  void narrow(type_hash type, std::string_view outermost, bool is_highest);
  void count_read(size_t bytes);
  void count_written(size_t bytes);

  const shard_draft& shard_;
  const entity_id& owner_;
  row_changes changes_;
  size_t read_bytes_ = 0, written_bytes_ = 0;
  caf::error failure_;
};

}  // namespace troupe::entity_detail
