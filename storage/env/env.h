// An interface to the file system, so that tests can cut the power between any two calls
// (memory_env) while production uses real files (posix_env).
//
// Durability is explicit and split as POSIX splits it. What is written to a file survives a crash
// after file::sync(). That a file exists, is removed or has another name survives after
// env::sync_dir() of its directory. Until then any part of a change may survive, in any order, in
// pieces of 512 bytes.
//
// Every error names the file and the operation that failed.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

namespace troupe::storage {

// The kernel drops only whole folios from its cache, and a folio has up to this size. So
// file::uncache() extends its range to multiples of it.
inline constexpr uint64_t uncache_unit = 2 << 20;

// An open file, closed by its destructor. One thread at a time.
class file {
 public:
  virtual ~file() = default;

  // Writes all of `bytes`, extending the file (with zeros up to `offset`) as needed. After an error
  // any part may have been written.
  virtual absl::Status write(uint64_t offset, std::string_view bytes) = 0;
  // Up to `length` bytes; fewer only where the file ends. Linux reads whole folios, so a bad block
  // near the range can fail it too (kUnknown). file_content.h reads around bad blocks.
  virtual absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) = 0;
  // The same, in the memory that `bytes` has: new memory costs more than reading what is cached.
  virtual absl::Status read_into(std::string& bytes, uint64_t offset, uint64_t length) {
    auto found = read(offset, length);
    if (found.ok()) bytes = *std::move(found);
    return found.status();
  }
  // As read(), but past the system's cache, so that only a bad block within the range fails it.
  virtual absl::StatusOr<std::string> read_uncached(uint64_t offset, uint64_t length) {
    uncache(offset, length);
    return read(offset, length);
  }
  virtual absl::StatusOr<uint64_t> size() = 0;
  // The unit in which bytes become unreadable, and can be overwritten without being read.
  virtual uint64_t block_size() const { return 4096; }
  // A hint: the next read of this range should come from the disk, not from the system's cache.
  virtual void uncache(uint64_t /*offset*/, uint64_t /*length*/) {}
  // Cuts the file, or extends it with zeros. Cutting also releases the space that was allocated
  // beyond `size`.
  virtual absl::Status truncate(uint64_t size) = 0;
  // Reserves space for `size` bytes, so that writes below that size do not meet a full disk.
  // Changes neither the size nor the content. Does nothing on a file system that cannot allocate.
  // On btrfs the reservation covers overwrites only if the first call finds the file empty.
  virtual absl::Status allocate(uint64_t size) = 0;
  // Makes everything durable that was written and truncated before. After an error nothing counts
  // as durable, whatever a later sync returns: the kernel reports a lost page only once. It keeps
  // the page in its cache, where even the next process reads it, and later writes to that page may
  // be lost too. So recovery begins with discard_cache(). Since a kernel may keep the page even
  // then, it also writes again what it cannot prove to be durable (`rewrite` in files.h).
  virtual absl::Status sync() = 0;
  // Syncs the file and has the kernel drop its pages, so that reads show what is on the disk.
  virtual absl::Status discard_cache() {
    auto synced = sync();
    const auto length = size();
    if (length.ok()) uncache(0, *length);
    return synced.ok() ? length.status() : synced;
  }
  // Keeps the file from being cut as a removed one (retired_files.h) until this handle is closed,
  // also by another process. kNotFound when that has begun.
  virtual absl::Status hold() { return absl::OkStatus(); }
  // False while another handle holds the file. After true, none can hold it any more.
  virtual bool claim() { return true; }
  // Whether a file that was removed still has a name, as another hard link.
  virtual bool has_name() { return false; }
  // Opens another file of the same directory for reading, for a holder that does not keep the env.
  virtual absl::StatusOr<std::unique_ptr<file>> open_beside(const std::string& name) {
    return absl::UnimplementedError("open " + path_beside(name));
  }

  const std::string& path() const { return path_; }

 protected:
  explicit file(std::string path) : path_(std::move(path)) {}
  std::string path_beside(const std::string& name) const {
    return path_.substr(0, path_.rfind('/') + 1) + name;
  }

 private:
  std::string path_;
};

// Held while a process uses a directory; released by the destructor or the end of the process.
class dir_lock {
 public:
  virtual ~dir_lock() = default;
};

enum class open_mode {
  existing,  // kNotFound when the file does not exist
  reading,   // the same, but read-only: works on a disk that cannot be written
  create,    // kAlreadyExists when the file exists
};

class env {
 public:
  virtual ~env() = default;

  virtual absl::StatusOr<std::unique_ptr<file>> open(const std::string& path, open_mode mode) = 0;
  // Removes a file or an empty directory.
  virtual absl::Status remove(const std::string& path) = 0;
  // Atomically replaces `to`. A directory can only be renamed to an unused name. A move to another
  // directory of the file system is durable when both directories are synced.
  virtual absl::Status rename(const std::string& from, const std::string& to) = 0;
  // Atomically swaps the names of two directories in the same directory. kUnimplemented, with
  // nothing changed, when the file system cannot.
  virtual absl::Status exchange(const std::string& a, const std::string& b) = 0;
  // Gives the file `from` a second name, which must be unused. Fails between two file systems, and
  // on one that has no hard links.
  virtual absl::Status link(const std::string& from, const std::string& to) {
    return absl::UnimplementedError("link " + to + " to " + from);
  }

  // Makes the directory and its missing parents; durable when it returns.
  virtual absl::Status create_dirs(const std::string& path) = 0;
  // The names of the files in a directory, sorted.
  virtual absl::StatusOr<std::vector<std::string>> list(const std::string& dir) = 0;
  // The same for its subdirectories. Only offline tools need it.
  virtual absl::StatusOr<std::vector<std::string>> list_dirs(const std::string& dir) {
    return absl::UnimplementedError("list the subdirectories of " + dir);
  }
  virtual absl::Status sync_dir(const std::string& dir) = 0;
  // Calls `write`, and then makes the content of all files below `dir` durable at once. An error is
  // as of file::sync() for each of them. kUnimplemented, without that call, when it cannot.
  virtual absl::Status sync_together(const std::string& dir,
                                     absl::FunctionRef<absl::Status()> /*write*/) {
    return absl::UnimplementedError("sync all files of " + dir);
  }
  // kFailedPrecondition when the directory is already locked.
  virtual absl::StatusOr<std::unique_ptr<dir_lock>> lock_dir(const std::string& dir) = 0;
  // How many bytes the disk of this directory has left; the greatest number when that is unknown.
  virtual uint64_t free_space(const std::string& /*dir*/) { return UINT64_MAX; }
  // For logs without a reserve of their own (log_options): whether the disk is not full, and how
  // many bytes one log may still write while it is. Both are cheap; free_space() updates them.
  virtual bool has_room() const { return true; }
  virtual uint64_t reserve_left() const { return 0; }

  // Maps a file of `size` bytes into memory, for any thread. One that is missing or unreadable is
  // made anew, with zeros. Its content outlives the process, but is never known to be durable.
  virtual absl::StatusOr<std::shared_ptr<void>> map(const std::string& path, size_t /*size*/) {
    return absl::UnimplementedError("map " + path);
  }
};

}  // namespace troupe::storage
