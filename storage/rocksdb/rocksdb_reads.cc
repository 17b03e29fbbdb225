#include "storage/rocksdb/rocksdb_reads.h"

#include <memory>
#include <string>

#include <absl/container/flat_hash_set.h>
#include <rocksdb/table_properties.h>

namespace troupe::storage {
namespace {

// Iterators with the same number read the same tables.
std::string super_version_of(rocksdb::Iterator& it) {
  std::string number;
  it.GetProperty("rocksdb.iterator.super-version-number", &number).PermitUncheckedError();
  return number;
}

}  // namespace

// One iterator finds the records. Then a strict one passes through the same stretch, to report what
// the first one may have lost. It skips the tables that the first one did not need, since after a
// range deletion there may be many with deleted records only.
rocksdb::Status walk(rocksdb::DB& database, std::string_view begin, std::string_view end,
                     absl::FunctionRef<bool(std::string_view key, std::string_view record)> visit,
                     const rocksdb::Snapshot* as_of) {
  const rocksdb::Slice bound(end);
  absl::flat_hash_set<uint64_t> needed;
  rocksdb::ReadOptions finding, proving = strict_reads();
  finding.iterate_upper_bound = proving.iterate_upper_bound = &bound;
  finding.snapshot = proving.snapshot = as_of;
  finding.table_filter = [&](const rocksdb::TableProperties& table) {
    needed.insert(table.orig_file_number);
    return true;
  };
  proving.table_filter = [&](const rocksdb::TableProperties& table) {
    return needed.contains(table.orig_file_number);
  };
  std::unique_ptr<rocksdb::Iterator> it, proof;
  do {
    it.reset(database.NewIterator(finding));
    proof.reset(database.NewIterator(proving));
  } while (super_version_of(*it) != super_version_of(*proof));

  it->Seek(begin);
  while (it->Valid() && visit(it->key().ToStringView(), it->value().ToStringView())) it->Next();
  if (!it->status().ok()) return it->status();
  proof->Seek(begin);
  while (proof->Valid() && (!it->Valid() || proof->key().compare(it->key()) < 0)) proof->Next();
  return proof->status();
}

}  // namespace troupe::storage
