// Removes large files: their names at once, their bytes a piece at a time.
//
// Unlinking a large file keeps the journal of its file system busy, and every sync meanwhile waits:
// a tenth of a second for 1 GiB on ext4. If the process ends or the power fails, the file system
// frees the rest. A file is not cut while somebody holds it (file::hold), nor if it has another
// name.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <absl/status/status.h>

#include "env.h"

namespace troupe::storage {

class retired_files {
 public:
  // The size of one piece. A sync that runs meanwhile takes some 3 ms longer.
  static constexpr uint64_t piece = 8 << 20;

  // Removes the name at once. Until the directory is synced, a power cut may bring it back, with
  // whatever is left of the file. The bytes also stay until `readers` has expired, which works
  // on a file system without locks. kNotFound when there is no such file; otherwise errors of the
  // disk.
  absl::Status add(env& files, const std::string& path, std::weak_ptr<const void> readers = {});
  // For a file that the readers of others open by its name. That stays until `readers` has expired
  // and no removed file is held, and its removal counts as one piece. Adding a path again changes
  // nothing. `files` must outlive this object.
  void add_link(env& files, const std::string& path, std::weak_ptr<const void> readers = {});
  // True when nothing is left to free.
  bool empty() const { return files_.empty() && links_.empty(); }
  // True while a link still has its name.
  bool has_links() const { return !links_.empty(); }
  // Frees a piece of a file that nobody reads; false when all remaining files are being read.
  bool free_some();
  // Frees all files that nobody reads, in one go: for a full disk.
  void free_all();

 private:
  struct retired {
    std::unique_ptr<file> bytes;
    std::weak_ptr<const void> readers;
    bool try_claim() { return readers.expired() && bytes->claim(); }
  };

  struct link {
    env* files = nullptr;
    std::weak_ptr<const void> readers;
  };

  bool remove_a_link();

  std::vector<retired> files_;
  std::map<std::string, link> links_;  // by their paths
};

}  // namespace troupe::storage
