#include "tools/node/kv/store/rocksdb/rocksdb_error.h"

#include "absl/strings/str_cat.h"

namespace troupe::kv {
namespace {

std::string text_of(const std::string& path, const std::string& what) {
  return absl::StrCat("the state machine's database ", path, ": ", what);
}

}  // namespace

void check(const rocksdb::Status& s, const std::string& path) {
  if (s.ok()) return;
  if (s.IsCorruption()) throw_damaged(path, s.ToString());
  throw std::runtime_error(text_of(path, s.ToString()));
}

// Snapshot and log still have all that was in the database.
void throw_damaged(const std::string& path, const std::string& what) {
  throw rocksdb_damage(
      text_of(path, what) +
      ". It is corrupt: restart the node, which rebuilds it from snapshot and log");
}

}  // namespace troupe::kv
