// Turns an RDB file into the commands that write its keys, in place of those with the same names.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

namespace troupe::kv::rdb {

// The key that a command belongs to.
struct origin {
  uint64_t database = 0;
  uint64_t number = 0;             // of the key in the file, from 1
  std::optional<int64_t> expires;  // in milliseconds since 1970; the key's last command sets it
  uint64_t bytes_read = 0;         // of the file
};

using file_sink = absl::FunctionRef<absl::Status(const origin&, std::span<const std::string_view>)>;

// What a file has beside the types of this store.
struct extensions {
  uint64_t function_libraries = 0;
  uint64_t module_keys = 0;
  uint64_t module_records = 0;  // that belong to no key
};

// An error, also one of `sink`, is one line with the cause and the key. The checksum comes last, so
// check the file in a pass of its own. Extensions are an error, unless `skipped` counts them.
absl::Status read_file(std::string_view bytes, file_sink sink, extensions* skipped = nullptr);

}  // namespace troupe::kv::rdb
