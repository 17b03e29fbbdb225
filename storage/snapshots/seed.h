// A seed is the first snapshot of a cluster that `ctl restore` or `ctl recover` began. It ends far
// above every index of the old cluster, so that no index is used twice.
//
// The result of a command may depend on its index, and only the node has the machine to apply it.
// So a seed holds the old cluster's snapshot and, unchanged, the batches that followed it. A node
// applies them when it loads the seed. The seed of a seed has gaps between its batches.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "proto/batch.h"
#include "storage/snapshots/snapshot_file.h"

namespace troupe::storage {

// Reads the batches of a seed in order. Other snapshots have none.
class seed_batches {
 public:
  explicit seed_batches(snapshot_reader& from) : from_(from) {}

  // Null after the last one. Errors as of snapshot_reader::next and batch::parse.
  absl::StatusOr<batch_ptr> next();

 private:
  // Extends `bytes` to `length`, or less where the section ends.
  absl::Status fill(std::string& bytes, size_t length);

  snapshot_reader& from_;
  std::string block_;
  size_t taken_ = 0;  // of block_
};

}  // namespace troupe::storage
