#include "tools/ctl/backup/backup_source.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "storage/env/posix_env.h"
#include "storage/try.h"

namespace troupe::tools {
namespace {

class stream_file final : public storage::file {
 public:
  stream_file(std::string name, stream_pieces next)
      : file(std::move(name)), next_(std::move(next)) {}

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    if (offset != position_) return only_in_order();
    while (buffer_.size() < length) {
      TROUPE_TRY_LET(const auto piece, next_());
      if (piece.empty()) break;
      buffer_ += piece;
    }
    auto bytes = buffer_.substr(0, length);
    buffer_.erase(0, length);
    position_ += bytes.size();
    return bytes;
  }
  absl::StatusOr<uint64_t> size() override { return only_in_order(); }
  absl::Status write(uint64_t, std::string_view) override { return only_in_order(); }
  absl::Status truncate(uint64_t) override { return only_in_order(); }
  absl::Status allocate(uint64_t) override { return only_in_order(); }
  absl::Status sync() override { return only_in_order(); }

 private:
  absl::Status only_in_order() const {
    return absl::FailedPreconditionError(path() + ": a stream can only be read in order");
  }

  const stream_pieces next_;
  std::string buffer_;
  uint64_t position_ = 0;
};

absl::StatusOr<std::string> read_piece(std::FILE* from, const std::string& name) {
  std::string piece(KiB(64).value, 0);
  piece.resize(std::fread(piece.data(), 1, piece.size(), from));
  if (std::ferror(from) != 0) return absl::ErrnoToStatus(errno, "read " + name);
  return piece;
}

}  // namespace

absl::StatusOr<std::unique_ptr<storage::snapshot_reader>> open_backup_stream(
    const std::string& name, stream_pieces next) {
  return storage::snapshot_reader::open_stream(
      std::make_unique<stream_file>(name, std::move(next)));
}

absl::StatusOr<std::unique_ptr<storage::snapshot_reader>> open_backup(const std::string& file) {
  if (file == standard_stream) {
    if (::isatty(STDIN_FILENO) != 0)
      return absl::InvalidArgumentError("stdin is a terminal; pipe the backup into ctl");
    return open_backup_stream("stdin", [] { return read_piece(stdin, "stdin"); });
  }
  std::error_code missing;
  if (!std::filesystem::is_other(file, missing))
    return storage::snapshot_reader::open(*storage::make_posix_env(), file);
  std::FILE* const opened = std::fopen(file.c_str(), "rbe");
  if (opened == nullptr) return absl::ErrnoToStatus(errno, "open " + file);
  const std::shared_ptr<std::FILE> pipe(opened, [](std::FILE* f) { std::fclose(f); });
  return open_backup_stream(file, [pipe, file] { return read_piece(pipe.get(), file); });
}

}  // namespace troupe::tools
