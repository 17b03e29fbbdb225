#include "tools/ctl/keys/mapped_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "absl/cleanup/cleanup.h"

namespace troupe::tools {

absl::StatusOr<std::shared_ptr<const std::string_view>> map_file(const std::string& path) {
  // A named pipe would block here.
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return absl::ErrnoToStatus(errno, "open " + path);
  const absl::Cleanup close = [file] { ::close(file); };
  struct stat about = {};
  if (::fstat(file, &about) != 0) return absl::ErrnoToStatus(errno, "stat " + path);
  if (!S_ISREG(about.st_mode)) return absl::FailedPreconditionError(path + ": not a regular file");
  const auto size = static_cast<size_t>(about.st_size);
  if (size == 0) return std::make_shared<const std::string_view>();
  void* const start = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);
  if (start == MAP_FAILED) return absl::ErrnoToStatus(errno, "map " + path);
  ::madvise(start, size, MADV_SEQUENTIAL);
  const auto unmap = [start, size](const std::string_view* bytes) {
    ::munmap(start, size);
    delete bytes;
  };
  return std::shared_ptr<const std::string_view>(
      new std::string_view(static_cast<const char*>(start), size), unmap);
}

}  // namespace troupe::tools
