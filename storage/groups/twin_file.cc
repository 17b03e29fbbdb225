#include "storage/groups/twin_file.h"

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/env/file_content.h"
#include "storage/env/files.h"
#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t twin_magic = 0x5754'4550'554f'5254;  // "TROUPETW"
constexpr uint32_t twin_version = 1;
constexpr uint64_t twin_page = 4096;

struct raw_twin {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;  // none yet
  uint64_t length;
  uint64_t content_checksum;  // seeded with the checksum of the file's name
  uint64_t checksum;
};
static_assert(sizeof(raw_twin) == 40);

uint64_t content_checksum(const std::string& name, std::string_view content) {
  return XXH3_64bits_withSeed(content.data(), content.size(),
                              XXH3_64bits(name.data(), name.size()));
}

std::string encode_twin(const std::string& name, std::string_view content) {
  const raw_twin raw{twin_magic, twin_version, 0, content.size(), content_checksum(name, content)};
  auto copy = std::string(bytes_of(with_checksum(raw))).append(content);
  copy.resize((copy.size() + twin_page - 1) / twin_page * twin_page);
  return copy;
}

absl::StatusOr<std::string> decode_twin(const std::string& path, const std::string& name,
                                        std::string_view copy) {
  const auto raw = raw_from<raw_twin>(copy);
  if (copy.size() >= sizeof raw && is_intact(raw, twin_magic)) {
    if (raw.version != twin_version || raw.flags != 0)
      return absl::UnimplementedError(absl::StrCat(path, ": unknown version ", raw.version,
                                                   " (flags ", raw.flags,
                                                   "): a newer Troupe wrote it"));
    const auto content = copy.substr(sizeof raw, raw.length);
    if (content_checksum(name, content) == raw.content_checksum) return std::string(content);
  }
  return absl::DataLossError(path + ": both copies of its content are corrupt");
}

absl::Status write_new_file(env& files, const std::string& path, std::string_view bytes) {
  TROUPE_TRY_LET(const auto to, files.open(path, open_mode::create));
  TROUPE_TRY(to->write(0, bytes));
  return to->sync();
}

// Needs no space. The first copy counts unless it is torn, and then the second is the old one. If
// the second is corrupt, the first must not be at risk, so that order is reversed.
absl::Status overwrite_twin(env& files, const std::string& path, const std::string& name,
                            std::string_view copy) {
  TROUPE_TRY_LET(const auto to, files.open(path, open_mode::existing));
  TROUPE_TRY_LET(const auto size, to->size());
  if (size != 2 * copy.size()) return absl::ResourceExhaustedError(path + ": it would grow");
  TROUPE_TRY_LET(const auto second, file_content::read(*to, copy.size(), copy.size()));
  const uint64_t begin = decode_twin(path, name, second.from(copy.size())).ok() ? 0 : copy.size();
  for (const uint64_t at : {begin, copy.size() - begin}) {
    TROUPE_TRY(to->write(at, copy));
    TROUPE_TRY(to->sync());
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status write_twin_file(env& files, const std::string& dir, const std::string& name,
                             std::string_view content) {
  const auto path = absl::StrCat(dir, "/", name), unfinished = absl::StrCat(dir, "/.", name);
  const auto copy = encode_twin(name, content);
  TROUPE_TRY(remove_if_there(files, unfinished));
  if (auto written = write_new_file(files, unfinished, copy + copy); !written.ok()) {
    files.remove(unfinished).IgnoreError();
    if (!absl::IsResourceExhausted(written)) return written;
    return overwrite_twin(files, path, name, copy).ok() ? files.sync_dir(dir) : written;
  }
  TROUPE_TRY(files.rename(unfinished, path));
  return files.sync_dir(dir);
}

absl::StatusOr<std::string> read_twin_file(env& files, const std::string& dir,
                                           const std::string& name) {
  const auto path = absl::StrCat(dir, "/", name);
  TROUPE_TRY_LET(const auto both, file_content::read_all(files, path));
  const uint64_t middle = both.end() / 2;
  const std::string_view first = both.from(0), second = both.from(middle);
  auto content = decode_twin(path, name, first);
  if (absl::IsDataLoss(content.status())) content = decode_twin(path, name, second);
  if (absl::IsDataLoss(content.status()) && !both.unreadable().empty())
    return no_readable_copy(path, "its content");
  if (!content.ok() || (both.unreadable().empty() && first.substr(0, middle) == second))
    return content;
  auto repaired = write_twin_file(files, dir, name, *content);
  TROUPE_EVENT(warn) << "repairing from its copy: " << path << ": " << repaired;
  // Two intact copies: the overwriting was interrupted, and the first may not be durable.
  if (!repaired.ok() && decode_twin(path, name, second).value_or(*content) != *content)
    return repaired;
  return content;
}

}  // namespace troupe::storage
