// The real file system.
//
// One object may serve many threads and many data directories. Resumes interrupted calls, completes
// short writes, and waits while descriptors are short (errors.h). While the disk has ample space,
// another thread frees the blocks of removed files.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "env.h"

namespace troupe::storage {

enum class sync_mode {
  always,  // sync means fdatasync (fsync after a truncation), sync_dir means fsync
  never,   // both do nothing, for benchmarks: a power cut loses or corrupts data
};

std::unique_ptr<env> make_posix_env(sync_mode mode = sync_mode::always);

struct file_owner {
  uid_t user = 0;
  gid_t group = 0;
};

// For root: the files and directories that it creates belong to `owner`.
std::unique_ptr<env> make_posix_env_for(file_owner owner);

// Whether the file system of `dir` reports a size of 0, as many on FUSE do, and tmpfs without a
// limit. Its free space is then unknown, although it is reported as 0 too.
bool reports_no_size(const std::string& dir);

}  // namespace troupe::storage
