#include "storage/durable/promise_file.h"

#include <algorithm>
#include <memory>

#include <absl/strings/str_cat.h>

#include "storage/env/files.h"
#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t promise_magic = 0x5250'4550'554f'5254;  // "TROUPEPR"
constexpr uint32_t promise_format = 1;
constexpr size_t longest_text = 1024;
constexpr const char* unfinished_name = "promise.new";

struct promise_bytes {
  uint64_t magic;
  uint32_t version;
  uint32_t text_length;
  identity owner;
  log_id last;
  uint64_t first;
  char text[longest_text];
  uint64_t checksum;  // XXH3-64 of all bytes before it
};
static_assert(sizeof(promise_bytes) == 64 + longest_text + 8);

}  // namespace

absl::StatusOr<std::optional<lost_entries>> read_promise(env& files, const std::string& dir,
                                                         const identity& owner) {
  const std::string path = dir + "/" + promise_file_name;
  auto from = files.open(path, open_mode::existing);
  if (absl::IsNotFound(from.status())) return std::nullopt;
  TROUPE_TRY(from.status());
  TROUPE_TRY_LET(const auto bytes, (*from)->read(0, sizeof(promise_bytes)));
  const auto b = raw_from<promise_bytes>(bytes);
  if (!is_intact(b, promise_magic) || b.text_length > longest_text)
    return absl::DataLossError(absl::StrCat(path, " at offset 0: it is corrupt"));
  if (b.version != promise_format)
    return absl::UnimplementedError(
        absl::StrCat(path, ": unknown version ", b.version, ": a newer Troupe wrote it"));
  if (b.owner != owner)
    return absl::DataLossError(absl::StrCat(path, ": comes from another data directory"));
  return lost_entries{b.last, std::string(b.text, b.text_length), b.first};
}

absl::Status write_promise(env& files, const std::string& dir, const identity& owner,
                           const lost_entries& lost) {
  const auto length = static_cast<uint32_t>(std::min(lost.where.size(), longest_text));
  promise_bytes b{promise_magic, promise_format, length, owner, lost.last, lost.first};
  lost.where.copy(b.text, length);
  const std::string path = dir + "/" + unfinished_name;
  TROUPE_TRY(remove_if_there(files, path));
  TROUPE_TRY_LET(auto to, files.open(path, open_mode::create));
  TROUPE_TRY(to->write(0, bytes_of(with_checksum(b))));
  TROUPE_TRY(to->sync());
  TROUPE_TRY(files.rename(path, dir + "/" + promise_file_name));
  return files.sync_dir(dir);
}

}  // namespace troupe::storage
