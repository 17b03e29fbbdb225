#include "storage/env/files.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "proto/trace.h"
#include "storage/env/errors.h"
#include "storage/try.h"

namespace troupe::storage {

absl::StatusOr<std::string> read_file(env& files, const std::string& path) {
  TROUPE_TRY_LET(auto from, files.open(path, open_mode::existing));
  TROUPE_TRY_LET(const auto size, from->size());
  return from->read(0, size);
}

absl::StatusOr<std::string> read_with_retries(file& from, uint64_t offset, uint64_t length) {
  auto bytes = from.read(offset, length);
  if (absl::IsUnknown(bytes.status()))
    bytes = retry_read([&] { return from.read_uncached(offset, length); });
  if (!absl::IsUnknown(bytes.status())) return bytes;
  const auto why = absl::StrCat(from.path(), " at offset ", offset, ": some of ", length,
                                " bytes cannot be read: ", bytes.status().message());
  TROUPE_EVENT(error) << why;
  return unreadable_error(why);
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
