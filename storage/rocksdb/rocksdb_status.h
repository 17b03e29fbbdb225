// The errors of RocksDB as those of Troupe.
#pragma once

#include <string>

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>
#include <rocksdb/status.h>

namespace troupe::storage {

// kDataLoss for a corrupt file, kResourceExhausted for a full disk. `where` names the database, and
// RocksDB's own text names the file.
inline absl::Status status_of(const rocksdb::Status& status, const std::string& where) {
  if (status.ok()) return absl::OkStatus();
  auto code = absl::StatusCode::kUnknown;
  if (status.IsCorruption()) code = absl::StatusCode::kDataLoss;
  if (status.IsNoSpace()) code = absl::StatusCode::kResourceExhausted;
  if (status.IsNotSupported()) code = absl::StatusCode::kUnimplemented;
  if (status.IsInvalidArgument()) code = absl::StatusCode::kInvalidArgument;
  return {code, absl::StrCat("database ", where, ": ", status.ToString())};
}

}  // namespace troupe::storage
