#include "storage/env/posix_env.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <optional>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/trace.h"
#include "storage/env/background_closer.h"
#include "storage/env/errors.h"
#include "storage/env/file_system.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

absl::Status error(const std::string& doing, const std::string& path, int code) {
  return status_of_errno(code, absl::StrCat(doing, " ", path));
}

// Repeats a system call for as long as a signal interrupts it.
template <class Call>
auto uninterrupted(Call call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

// Waits for the end of a shortage. An error in the middle of a change would end all writing.
int open_descriptor(const std::string& path, int flags) {
  const auto deadline = std::chrono::steady_clock::now() + shortage_timeout;
  for (bool is_first = true;; is_first = false) {
    const int fd = uninterrupted([&] { return ::open(path.c_str(), flags | O_CLOEXEC, 0600); });
    if (fd >= 0 || !is_shortage(errno) || std::chrono::steady_clock::now() >= deadline) return fd;
    if (const int why = errno; is_first)
      TROUPE_EVENT(warn) << error("waiting to open", path, why).message();
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

// Avoids descriptors 0, 1 and 2: a program that was started without them would print into the file.
int above_standard(int fd) {
  if (fd < 0 || fd > STDERR_FILENO) return fd;
  const int higher = ::fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  const int why = errno;
  ::close(fd);
  errno = why;
  return higher;
}

class descriptor {
 public:
  explicit descriptor(int fd) : fd_(above_standard(fd)) {}
  descriptor(descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  descriptor& operator=(descriptor&&) = delete;
  ~descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }
  int get() const { return fd_; }
  void release() { fd_ = -1; }

 private:
  int fd_;
};

class posix_file final : public file {
 public:
  posix_file(std::string path, descriptor fd, sync_mode mode)
      : file(std::move(path)), fd_(std::move(fd)), mode_(mode) {}

  absl::Status write(uint64_t offset, std::string_view bytes) override {
    while (!bytes.empty()) {
      const auto n = uninterrupted([&] {
        return ::pwrite(fd_.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
      });
      if (n < 0) return error(absl::StrCat("write at ", offset, " of"), path(), errno);
      bytes.remove_prefix(static_cast<size_t>(n));
      offset += static_cast<uint64_t>(n);
    }
    return absl::OkStatus();
  }

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    std::string bytes;
    TROUPE_TRY(read_into(bytes, offset, length));
    return bytes;
  }

  absl::Status read_into(std::string& bytes, uint64_t offset, uint64_t length) override {
    bytes.resize(length);
    size_t have = 0;
    while (have < length) {
      const auto n = uninterrupted([&] {
        return ::pread(fd_.get(), bytes.data() + have, length - have,
                       static_cast<off_t>(offset + have));
      });
      if (n < 0) return error(absl::StrCat("read at ", offset + have, " of"), path(), errno);
      if (n == 0) break;
      have += static_cast<size_t>(n);
    }
    bytes.resize(have);
    return absl::OkStatus();
  }

  absl::StatusOr<std::string> read_uncached(uint64_t offset, uint64_t length) override {
    const int flags = ::fcntl(fd_.get(), F_GETFL);
    if (flags >= 0 && ::fcntl(fd_.get(), F_SETFL, flags | O_DIRECT) == 0) {
      auto bytes = read_direct(offset, length);
      if (::fcntl(fd_.get(), F_SETFL, flags) < 0) return error("set the flags of", path(), errno);
      if (!absl::IsInvalidArgument(bytes.status())) return bytes;
    }
    // The file system has no direct reads. Without read-ahead, folios are as small as they can be.
    ::posix_fadvise(fd_.get(), 0, 0, POSIX_FADV_RANDOM);
    auto bytes = file::read_uncached(offset, length);
    ::posix_fadvise(fd_.get(), 0, 0, POSIX_FADV_NORMAL);
    return bytes;
  }

  void uncache(uint64_t offset, uint64_t length) override {
    const uint64_t begin = offset / uncache_unit * uncache_unit;
    const uint64_t end = (offset + length + uncache_unit - 1) / uncache_unit * uncache_unit;
    ::posix_fadvise(fd_.get(), static_cast<off_t>(begin), static_cast<off_t>(end - begin),
                    POSIX_FADV_DONTNEED);
  }

  absl::StatusOr<uint64_t> size() override {
    struct stat facts;
    if (::fstat(fd_.get(), &facts) < 0) return error("stat", path(), errno);
    return static_cast<uint64_t>(facts.st_size);
  }

  absl::Status truncate(uint64_t size) override {
    if (uninterrupted([&] { return ::ftruncate(fd_.get(), static_cast<off_t>(size)); }) < 0)
      return error(absl::StrCat("truncate to ", size, " of"), path(), errno);
    size_changed_ = true;
    return absl::OkStatus();
  }

  absl::Status allocate(uint64_t size) override {
    disable_copy_on_write(fd_.get());
    const auto done = uninterrupted(
        [&] { return ::fallocate(fd_.get(), FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(size)); });
    if (done < 0 && errno != EOPNOTSUPP && errno != ENOSYS)
      return error(absl::StrCat("allocate ", size, " bytes for"), path(), errno);
    return absl::OkStatus();
  }

  absl::Status sync() override {
    if (mode_ == sync_mode::never) return absl::OkStatus();
    // fdatasync only promises the metadata that reading needs. A truncation is not part of that.
    const bool all = std::exchange(size_changed_, false);
    if (uninterrupted([&] { return all ? ::fsync(fd_.get()) : ::fdatasync(fd_.get()); }) < 0)
      return error("sync", path(), errno);
    return absl::OkStatus();
  }

  absl::Status hold() override {
    return lock(F_RDLCK) ? absl::OkStatus() : error("open", path(), ENOENT);
  }
  bool claim() override { return lock(F_WRLCK); }

  bool has_name() override {
    struct stat facts;
    return ::fstat(fd_.get(), &facts) < 0 || facts.st_nlink != 0;
  }

  absl::StatusOr<std::unique_ptr<file>> open_beside(const std::string& name) override {
    return make_posix_env(mode_)->open(path_beside(name), open_mode::reading);
  }

  absl::StatusOr<std::shared_ptr<void>> map(size_t size) {
    void* const at = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd_.get(), 0);
    if (at == MAP_FAILED) return error("map", path(), errno);
    return std::shared_ptr<void>(at, [size](void* mapped) { ::munmap(mapped, size); });
  }

 private:
  // O_DIRECT needs whole blocks, both in the file and in memory.
  absl::StatusOr<std::string> read_direct(uint64_t offset, uint64_t length) {
    const uint64_t block = block_size(), skipped = offset % block;
    const uint64_t wanted = (skipped + length + block - 1) / block * block;
    std::string memory(wanted + block, '\0');
    char* const to = memory.data() + (-reinterpret_cast<uintptr_t>(memory.data()) % block);
    uint64_t have = 0;
    while (have < wanted && have % block == 0) {
      const uint64_t at = offset - skipped + have;
      const auto n = uninterrupted(
          [&] { return ::pread(fd_.get(), to + have, wanted - have, static_cast<off_t>(at)); });
      if (n < 0) return error(absl::StrCat("read at ", at, " of"), path(), errno);
      if (n == 0) break;
      have += static_cast<uint64_t>(n);
    }
    return std::string(to + skipped, std::min(length, have - std::min(have, skipped)));
  }

  // False only when another handle's lock is in the way: a file system may have no locks.
  bool lock(short type) {
    struct flock whole = {.l_type = type, .l_whence = SEEK_SET};
    return ::fcntl(fd_.get(), F_OFD_SETLK, &whole) == 0 || (errno != EAGAIN && errno != EACCES);
  }

  const descriptor fd_;
  const sync_mode mode_;
  bool size_changed_ = false;
};

// A flock on the directory itself needs no lock file and ends with the process.
class posix_lock final : public dir_lock {
 public:
  explicit posix_lock(descriptor fd) : fd_(std::move(fd)) {}

 private:
  const descriptor fd_;
};

// Some file systems leave the type out of their directory entries.
bool is_directory(DIR* in, const dirent& entry) {
  if (entry.d_type != DT_UNKNOWN) return entry.d_type == DT_DIR;
  struct stat facts;
  return ::fstatat(::dirfd(in), entry.d_name, &facts, AT_SYMLINK_NOFOLLOW) == 0 &&
         S_ISDIR(facts.st_mode);
}

absl::StatusOr<std::vector<std::string>> entries(const std::string& dir, bool dirs) {
  descriptor fd(open_descriptor(dir, O_RDONLY | O_DIRECTORY));
  DIR* stream = fd.get() < 0 ? nullptr : ::fdopendir(fd.get());
  if (stream == nullptr) return error("list directory", dir, errno);
  fd.release();
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* entry = ::readdir(stream)) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != ".." && is_directory(stream, *entry) == dirs)
      names.emplace_back(name);
    errno = 0;
  }
  const int code = errno;
  ::closedir(stream);
  if (code != 0) return error("list directory", dir, code);
  std::sort(names.begin(), names.end());
  return names;
}

bool has_size(const struct statvfs& disk) { return disk.f_blocks != 0 && disk.f_frsize != 0; }

uint64_t free_bytes(const struct statvfs& disk) {
  return has_size(disk) ? uint64_t{disk.f_bavail} * disk.f_frsize : UINT64_MAX;
}

// Negative if the file cannot be held. It does not wait while descriptors are short.
descriptor hold_for_removal(const std::string& path) {
  descriptor fd(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  return is_on_usual_file_system(fd.get()) ? std::move(fd) : descriptor(-1);
}

class posix_env final : public env {
 public:
  explicit posix_env(sync_mode mode, std::optional<file_owner> owner = {})
      : mode_(mode), owner_(owner) {}

  absl::StatusOr<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override {
    const int flags = mode == open_mode::reading  ? O_RDONLY
                      : mode == open_mode::create ? O_RDWR | O_CREAT | O_EXCL
                                                  : O_RDWR;
    descriptor fd(open_descriptor(path, flags));
    if (fd.get() < 0) return error(mode == open_mode::create ? "create" : "open", path, errno);
    if (mode == open_mode::create && owner_) TROUPE_TRY(set_owner(fd, path));
    return std::make_unique<posix_file>(path, std::move(fd), mode_);
  }

  // While a descriptor holds the file, the kernel removes only its name. An empty file may be a
  // reserve, whose space the caller needs at once: free_bytes() does not show a user's quota.
  absl::Status remove(const std::string& path) override {
    auto held = hold_for_removal(path);
    if (std::remove(path.c_str()) < 0) return error("remove", path, errno);
    struct stat facts;
    struct statvfs disk;
    if (::fstat(held.get(), &facts) == 0 && S_ISREG(facts.st_mode) && facts.st_size != 0 &&
        ::fstatvfs(held.get(), &disk) == 0)
      closer_.close(std::make_unique<posix_file>(path, std::move(held), mode_),
                    static_cast<uint64_t>(facts.st_blocks) * S_BLKSIZE, free_bytes(disk));
    return absl::OkStatus();
  }

  absl::Status rename(const std::string& from, const std::string& to) override {
    if (::rename(from.c_str(), to.c_str()) < 0)
      return error(absl::StrCat("rename to ", to, " of"), from, errno);
    return absl::OkStatus();
  }

  absl::Status exchange(const std::string& a, const std::string& b) override {
    if (::renameat2(AT_FDCWD, a.c_str(), AT_FDCWD, b.c_str(), RENAME_EXCHANGE) == 0)
      return absl::OkStatus();
    const int code = errno;
    const auto doing = absl::StrCat("exchange with ", b, " of");
    if (code == EINVAL || code == ENOSYS || code == EOPNOTSUPP)
      return absl::UnimplementedError(
          absl::StrCat(doing, " ", a, ": this file system has no such operation"));
    return error(doing, a, code);
  }

  absl::Status link(const std::string& from, const std::string& to) override {
    if (::linkat(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), AT_SYMLINK_FOLLOW) < 0)
      return error(absl::StrCat("link ", to, " to"), from, errno);
    return absl::OkStatus();
  }

  absl::Status create_dirs(const std::string& path) override {
    struct stat facts;
    if (::stat(path.c_str(), &facts) == 0) {
      if (S_ISDIR(facts.st_mode)) return absl::OkStatus();
      return error("create directory", path, ENOTDIR);
    }
    if (errno != ENOENT) return error("create directory", path, errno);
    const auto slash = path.find_last_of('/');
    const std::string parent = slash == 0                   ? "/"
                               : slash == std::string::npos ? "."
                                                            : path.substr(0, slash);
    TROUPE_TRY(create_dirs(parent));
    // The directory holds clients' data, so only the owner may read it.
    if (::mkdir(path.c_str(), 0700) < 0 && errno != EEXIST)
      return error("create directory", path, errno);
    if (owner_) TROUPE_TRY(set_owner(descriptor(open_dir(path, O_NOFOLLOW)), path));
    return sync_dir(parent);
  }

  absl::StatusOr<std::vector<std::string>> list(const std::string& dir) override {
    return entries(dir, false);
  }

  absl::StatusOr<std::vector<std::string>> list_dirs(const std::string& dir) override {
    return entries(dir, true);
  }

  absl::Status sync_dir(const std::string& dir) override {
    if (mode_ == sync_mode::never) return absl::OkStatus();
    descriptor fd(open_dir(dir));
    if (fd.get() < 0) return error("open directory", dir, errno);
    if (uninterrupted([&] { return ::fsync(fd.get()); }) < 0)
      return error("sync directory", dir, errno);
    return absl::OkStatus();
  }

  // syncfs reports the errors since its descriptor was opened. ext4 without a journal writes some
  // metadata after it has flushed the disk's cache, so an fsync follows.
  absl::Status sync_together(const std::string& dir,
                             absl::FunctionRef<absl::Status()> write) override {
    if (mode_ == sync_mode::never) return write();
    const descriptor fd(open_dir(dir));
    if (fd.get() < 0) return error("open directory", dir, errno);
    if (!has_reliable_syncfs(fd.get())) return env::sync_together(dir, write);
    TROUPE_TRY(write());
    if (::syncfs(fd.get()) < 0 || uninterrupted([&] { return ::fsync(fd.get()); }) < 0)
      return error("sync the file system of", dir, errno);
    return absl::OkStatus();
  }

  absl::StatusOr<std::unique_ptr<dir_lock>> lock_dir(const std::string& dir) override {
    descriptor fd(open_dir(dir));
    if (fd.get() < 0) return error("open directory", dir, errno);
    if (::flock(fd.get(), LOCK_EX | LOCK_NB) == 0)
      return std::make_unique<posix_lock>(std::move(fd));
    if (errno == EWOULDBLOCK)
      return absl::FailedPreconditionError(
          absl::StrCat("directory ", dir, " is in use by another process"));
    return error("lock directory", dir, errno);
  }

  uint64_t free_space(const std::string& dir) override {
    struct statvfs disk;
    if (uninterrupted([&] { return ::statvfs(dir.c_str(), &disk); }) < 0) return UINT64_MAX;
    return free_bytes(disk);
  }

  // The file is read or written first, since the mapping would report an error as a signal.
  absl::StatusOr<std::shared_ptr<void>> map(const std::string& path, size_t size) override {
    auto opened = open(path, open_mode::existing);
    if (absl::IsNotFound(opened.status())) opened = open(path, open_mode::create);
    TROUPE_TRY(opened.status());
    auto& which = static_cast<posix_file&>(**opened);
    if (which.read(0, size).value_or("").size() != size) {
      TROUPE_TRY(which.allocate(size));
      TROUPE_TRY(which.write(0, std::string(size, '\0')));
    }
    return which.map(size);
  }

 private:
  // A volume that maps all users to one may refuse even a change to that user.
  absl::Status set_owner(const descriptor& fd, const std::string& path) const {
    struct stat facts;
    if (::fstat(fd.get(), &facts) == 0 && facts.st_uid == owner_->user) return absl::OkStatus();
    if (::fchown(fd.get(), owner_->user, owner_->group) == 0) return absl::OkStatus();
    auto failed = error("change the owner of", path, errno);
    std::remove(path.c_str());
    return failed;
  }

  static int open_dir(const std::string& dir, int flags = 0) {
    return open_descriptor(dir, O_RDONLY | O_DIRECTORY | flags);
  }

  const sync_mode mode_;
  const std::optional<file_owner> owner_;
  background_closer closer_;
};

}  // namespace

std::unique_ptr<env> make_posix_env(sync_mode mode) { return std::make_unique<posix_env>(mode); }

std::unique_ptr<env> make_posix_env_for(file_owner owner) {
  return std::make_unique<posix_env>(sync_mode::always, owner);
}

bool reports_no_size(const std::string& dir) {
  struct statvfs disk;
  return uninterrupted([&] { return ::statvfs(dir.c_str(), &disk); }) == 0 && !has_size(disk);
}

}  // namespace troupe::storage
