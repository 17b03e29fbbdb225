#include "storage/env/files.h"

#include <algorithm>

#include "storage/try.h"

namespace troupe::storage {
namespace {

absl::StatusOr<std::string> retry_reading(const auto& read_once) {
  constexpr int max_attempts = 3;
  for (int attempt = 1;; ++attempt) {
    auto bytes = read_once();
    if (!absl::IsUnknown(bytes.status())) return bytes;
    if (attempt == max_attempts) return absl::DataLossError(bytes.status().message());
  }
}

}  // namespace

absl::StatusOr<std::string> read_file(env& files, const std::string& path) {
  TROUPE_TRY_LET(auto from, files.open(path, open_mode::existing));
  TROUPE_TRY_LET(const auto size, from->size());
  return from->read(0, size);
}

absl::StatusOr<std::string> read_with_retries(file& from, uint64_t offset, uint64_t length) {
  return retry_reading([&] { return from.read(offset, length); });
}

absl::StatusOr<std::string> read_with_retries(env& files, const std::string& path) {
  return retry_reading([&] { return read_file(files, path); });
}

absl::StatusOr<bool> has_file(env& files, const std::string& dir, const std::string& name) {
  TROUPE_TRY_LET(const auto names, files.list(dir));
  return std::ranges::count(names, name) != 0;
}

absl::StatusOr<bool> has_dir(env& files, const std::string& dir, const std::string& name) {
  TROUPE_TRY_LET(const auto names, files.list_dirs(dir));
  return std::ranges::count(names, name) != 0;
}

absl::Status remove_if_there(env& files, const std::string& path) {
  auto gone = files.remove(path);
  return absl::IsNotFound(gone) ? absl::OkStatus() : gone;
}

absl::Status rewrite(file& which, uint64_t offset, uint64_t length) {
  constexpr uint64_t piece = uncache_unit;
  for (uint64_t done = 0; done < length; done += piece) {
    TROUPE_TRY_LET(const auto bytes, which.read(offset + done, std::min(piece, length - done)));
    if (bytes.empty()) break;
    which.uncache(offset + done, bytes.size());
    TROUPE_TRY(which.write(offset + done, bytes));
  }
  return absl::OkStatus();
}

}  // namespace troupe::storage
