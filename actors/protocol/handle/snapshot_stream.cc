#include "actors/snapshot_stream.h"

#include <filesystem>
#include <memory>

#include "actors/protocol/messages/membership_codec.h"
#include "storage/env/files.h"
#include "storage/env/posix_env.h"
#include "storage/try.h"

namespace troupe {
namespace {

absl::Status write_verified(snapshot_stream& from, storage::env& files, const std::string& path) {
  TROUPE_TRY_LET(const auto to, files.open(path, storage::open_mode::create));
  from.rewind();
  for (uint64_t offset = 0; offset < from.name().size;) {
    TROUPE_TRY_LET(const auto piece, from.next());
    TROUPE_TRY(to->write(offset, piece));
    offset += piece.size();
  }
  TROUPE_TRY(to->sync());
  TROUPE_TRY_LET(const auto copy, storage::snapshot_reader::open(files, path));
  return copy->verify();
}

}  // namespace

absl::StatusOr<snapshot_stream> snapshot_stream::open(const std::string& path) {
  const std::shared_ptr<storage::env> files = storage::make_posix_env();
  TROUPE_TRY_LET(const std::shared_ptr<storage::snapshot_reader> file,
                 storage::snapshot_reader::open(*files, path, files));
  return snapshot_stream(
      file->meta().cluster, file->name(),
      [file](uint64_t offset) { return file->raw(offset, MiB(1).value); },
      founding_in(file->meta().membership));
}

absl::StatusOr<std::string> snapshot_stream::next() {
  if (offset_ >= name_.size) return std::string();
  TROUPE_TRY_LET(auto piece, read_(offset_));
  if (piece.empty()) return absl::DataLossError("the snapshot ends too early");
  offset_ += piece.size();
  return piece;
}

absl::Status snapshot_stream::save(const std::string& path) {
  if (std::error_code ignored; std::filesystem::exists(path, ignored))
    return absl::AlreadyExistsError(path + ": it already exists");
  const auto files = storage::make_posix_env();
  const auto part = path + ".part";
  TROUPE_TRY(storage::remove_if_there(*files, part));
  if (auto written = write_verified(*this, *files, part); !written.ok()) {
    files->remove(part).IgnoreError();
    return written;
  }
  TROUPE_TRY(files->rename(part, path));
  const auto dir = std::filesystem::path(path).parent_path();
  return files->sync_dir(dir.empty() ? "." : dir.string());
}

}  // namespace troupe
