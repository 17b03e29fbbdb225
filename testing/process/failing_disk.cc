// Preloaded into a node: its syncs fail while the file $FAILING_DISK exists, and wait while
// somebody has the lock of the file $STALLED_DISK. It can allocate no space while the file
// $FULL_DISK exists.
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

namespace {

bool file_exists(const char* variable) {
  const char* const path = std::getenv(variable);
  return path != nullptr && ::access(path, F_OK) == 0;
}

void wait_while_stalled() {
  const char* const stalled = std::getenv("STALLED_DISK");
  const int gate = stalled == nullptr ? -1 : ::open(stalled, O_RDONLY | O_CLOEXEC);
  if (gate < 0) return;
  ::flock(gate, LOCK_SH);
  ::close(gate);
}

int sync_with(const char* name, int fd) {
  if (file_exists("FAILING_DISK")) {
    errno = EIO;
    return -1;
  }
  wait_while_stalled();
  return reinterpret_cast<int (*)(int)>(::dlsym(RTLD_NEXT, name))(fd);
}

}  // namespace

extern "C" int fsync(int fd) { return sync_with("fsync", fd); }
extern "C" int fdatasync(int fd) { return sync_with("fdatasync", fd); }
extern "C" int fallocate(int fd, int mode, off_t offset, off_t len) {
  if (file_exists("FULL_DISK")) {
    errno = ENOSPC;
    return -1;
  }
  return ::fallocate64(fd, mode, offset, len);
}
