// Closes removed files on another thread. A file system frees the blocks of a file when its last
// descriptor is closed, which can take tens of milliseconds, as on ext4 with `discard`.
//
// Thread safe. The thread exists only while files wait.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <thread>

#include "storage/env/env.h"

namespace troupe::storage {

class background_closer {
 public:
  // Each file that waits holds a descriptor.
  static constexpr size_t max_files = 64;
  // The files that wait are at most this share of the disk's free space. So a caller that removes
  // a file because the disk is full has the space at once.
  static constexpr uint64_t free_space_divisor = 16;

  // Closes the file in the calling thread if a bound is reached, or no thread can be started.
  // The destructor waits for the other files.
  void close(std::unique_ptr<file> removed, uint64_t bytes, uint64_t free_space);

 private:
  struct waiting_file {
    std::unique_ptr<file> removed;
    uint64_t bytes = 0;
  };

  void close_all();

  std::mutex mutex_;
  std::deque<waiting_file> waiting_;  // the thread is closing the first
  uint64_t waiting_bytes_ = 0;
  std::jthread thread_;  // last, so that it is joined first
};

}  // namespace troupe::storage
