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

absl::StatusOr<std::string> read_piece(std::FILE* from, const std::string& name) {
  std::string piece(KiB(64).value, 0);
  piece.resize(std::fread(piece.data(), 1, piece.size(), from));
  if (std::ferror(from) != 0) return absl::ErrnoToStatus(errno, "read " + name);
  return piece;
}

}  // namespace

absl::StatusOr<std::unique_ptr<storage::snapshot_reader>> open_backup(const std::string& file) {
  if (file == standard_stream) {
    if (::isatty(STDIN_FILENO) != 0)
      return absl::InvalidArgumentError("stdin is a terminal; pipe the backup into ctl");
    return storage::open_snapshot_stream("stdin", [] { return read_piece(stdin, "stdin"); });
  }
  std::error_code missing;
  if (!std::filesystem::is_other(file, missing))
    return storage::snapshot_reader::open(*storage::make_posix_env(), file);
  std::FILE* const opened = std::fopen(file.c_str(), "rbe");
  if (opened == nullptr) return absl::ErrnoToStatus(errno, "open " + file);
  const std::shared_ptr<std::FILE> pipe(opened, [](std::FILE* f) { std::fclose(f); });
  return storage::open_snapshot_stream(file, [pipe, file] { return read_piece(pipe.get(), file); });
}

}  // namespace troupe::tools
