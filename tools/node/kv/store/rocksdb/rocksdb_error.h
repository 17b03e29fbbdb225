// Errors of the database of a key-value machine.
#pragma once

#include <stdexcept>
#include <string>

#include "rocksdb/status.h"
#include "storage/rocksdb/rocksdb_status.h"

namespace troupe::kv {

// A machine throws std::runtime_error when its state cannot be read or written, and its node ends.
// This one says that the state is corrupt.
class rocksdb_damage final : public std::runtime_error {
 public:
  using runtime_error::runtime_error;
};

using storage::status_of;

// Throws an error, unless `s` is OK. For corruption the error says what to do.
void check(const rocksdb::Status& s, const std::string& path);
[[noreturn]] void throw_damaged(const std::string& path, const std::string& what);

}  // namespace troupe::kv
