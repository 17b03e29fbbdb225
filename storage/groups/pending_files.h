// The journaled files that are open or have changes in memory. Not thread safe: the journal's mutex
// guards all of it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/groups/journal_format.h"
#include "storage/groups/overlay.h"

namespace troupe::storage {

// Its content is that of the real file, changed by `frozen` and then by `active`.
struct pending_file {
  explicit pending_file(std::string relative) : name(std::move(relative)) {}

  const std::string name;
  // Held while the real file or its name changes. A checkpoint reads `frozen` and `gone` with this
  // alone, so other threads change them only with both mutexes.
  std::mutex on_disk;
  overlay frozen;  // what a checkpoint is writing, or could not write
  overlay active;
  // A sync of the real file may have failed (file::sync in env.h). Guarded by `on_disk`.
  bool may_have_lost_pages = false;
  uint64_t size = 0;
  int handles = 0;
  bool listed = false;  // among the dirty files
  bool gone = false;    // removed or renamed
};
using pending_ptr = std::shared_ptr<pending_file>;

class pending_files {
 public:
  // Null when the real file lacks nothing and is not open.
  pending_ptr find(std::string_view name) const;
  pending_ptr find_or_add(std::string_view name);
  // The file of this name, or the files in the directory of this name.
  std::vector<pending_ptr> below(std::string_view name) const;
  const std::vector<pending_ptr>& dirty() const { return dirty_; }

  // Precondition: a write or a truncation.
  void apply(const pending_ptr& to, const journal_record& change);
  // Moves all active changes to `frozen`, and returns the files that have some there.
  std::vector<pending_ptr> freeze();
  // The real file has the frozen changes now.
  void written(const pending_ptr& which);
  // Leaves in dirty() only the files that have changes.
  void prune();
  // Discards a file's changes.
  void drop(const pending_ptr& which);
  // Forgets the file unless it is open or has changes.
  void release(const pending_ptr& which);

  uint64_t bytes() const { return bytes_; }

 private:
  std::map<std::string_view, pending_ptr> files_;  // the key is the file's own name
  std::vector<pending_ptr> dirty_;                 // may include some that are clean again
  uint64_t bytes_ = 0;
};

}  // namespace troupe::storage
