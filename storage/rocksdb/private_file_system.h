// RocksDB's file system, but only the process's user has access to what it creates.
//
// RocksDB has fixed modes that let all users read. It keeps the mode of a file or directory that
// exists, so each is created here first. If that fails, RocksDB meets the same error and reports
// it.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <memory>
#include <string>

#include <rocksdb/file_system.h>

namespace troupe::storage {

class private_file_system final : public rocksdb::FileSystemWrapper {
 public:
  private_file_system() : FileSystemWrapper(Default()) {}

  const char* Name() const override { return "private_file_system"; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    create_file(path);
    return target()->NewWritableFile(path, options, file, debug);
  }
  rocksdb::IOStatus LockFile(const std::string& path, const rocksdb::IOOptions& options,
                             rocksdb::FileLock** lock, rocksdb::IODebugContext* debug) override {
    create_file(path);
    return target()->LockFile(path, options, lock, debug);
  }
  rocksdb::IOStatus CreateDir(const std::string& path, const rocksdb::IOOptions& options,
                              rocksdb::IODebugContext* debug) override {
    return create_dir(path) ? rocksdb::IOStatus::OK() : target()->CreateDir(path, options, debug);
  }
  rocksdb::IOStatus CreateDirIfMissing(const std::string& path, const rocksdb::IOOptions& options,
                                       rocksdb::IODebugContext* debug) override {
    create_dir(path);
    return target()->CreateDirIfMissing(path, options, debug);
  }

 private:
  // It opens no file that exists, since closing one would release the process's lock on it.
  static void create_file(const std::string& path) {
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file >= 0) ::close(file);
  }
  static bool create_dir(const std::string& path) { return ::mkdir(path.c_str(), 0700) == 0; }
};

}  // namespace troupe::storage
