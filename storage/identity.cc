#include "storage/identity.h"

#include <memory>

#include <absl/strings/str_cat.h>

#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t identity_magic = 0x4449'4550'554f'5254;  // "TROUPEID"
constexpr uint32_t format_version = 1;

struct identity_bytes {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;  // none yet
  identity id;
  uint64_t checksum;  // XXH3-64 of all bytes before it
};
static_assert(sizeof(identity_bytes) == 40 && offsetof(identity, incarnation) == 8);

}  // namespace

absl::StatusOr<std::optional<identity>> read_identity(env& files, const std::string& dir) {
  const std::string path = dir + "/" + identity_file;
  auto from = files.open(path, open_mode::existing);
  if (absl::IsNotFound(from.status())) return std::nullopt;
  TROUPE_TRY(from.status());
  (*from)->uncache(0, sizeof(identity_bytes));
  TROUPE_TRY_LET(const auto bytes, (*from)->read(0, sizeof(identity_bytes)));
  const auto b = raw_from<identity_bytes>(bytes);
  if (!is_intact(b, identity_magic))
    return absl::DataLossError(absl::StrCat(path, " at offset 0: the identity is corrupt"));
  if (b.version != format_version || b.flags != 0)
    return absl::UnimplementedError(absl::StrCat(path, " at offset 0: unknown version ", b.version,
                                                 " (flags ", b.flags,
                                                 "): a newer Troupe wrote it"));
  return b.id;
}

absl::Status begin_identity(env& files, const std::string& dir, const identity& id) {
  const std::string path = dir + "/" + unfinished_identity_file;
  auto to = files.open(path, open_mode::existing);
  if (absl::IsNotFound(to.status())) to = files.open(path, open_mode::create);
  TROUPE_TRY(to.status());
  const identity_bytes b{identity_magic, format_version, 0, id};
  TROUPE_TRY((*to)->write(0, bytes_of(with_checksum(b))));
  TROUPE_TRY((*to)->sync());
  return files.sync_dir(dir);
}

absl::Status finish_identity(env& files, const std::string& dir) {
  TROUPE_TRY(files.rename(dir + "/" + unfinished_identity_file, dir + "/" + identity_file));
  return files.sync_dir(dir);
}

}  // namespace troupe::storage
