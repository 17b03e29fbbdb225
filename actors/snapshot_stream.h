// A whole snapshot, as nodes send it and as `ctl backup` saves it: the machine's state, the members
// and the last entry, with checksums. raft::get_snapshot gives one, raft::install_snapshot takes
// it.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include <absl/status/statusor.h>

#include "../proto/ids.h"
#include "../storage/snapshots/snapshot_file.h"
#include "core/membership.h"

namespace troupe {

class snapshot_stream {
 public:
  // Gives some bytes from an offset on.
  using reader = std::function<absl::StatusOr<std::string>(uint64_t offset)>;

  snapshot_stream(uint64_t cluster, snapshot_name name, reader read,
                  core::founding_id founding = {})
      : cluster_(cluster), founding_(founding), name_(name), read_(std::move(read)) {}
  // Of a file with the bytes of a stream, or from `ctl backup`. kDataLoss if it is no snapshot.
  static absl::StatusOr<snapshot_stream> open(const std::string& path);

  // Has the id of its last entry, and its size.
  const snapshot_name& name() const { return name_; }
  uint64_t cluster() const { return cluster_; }             // as in metrics
  core::founding_id founding() const { return founding_; }  // 0 if it is not known

  // The next piece; empty after the last one. It blocks. The checksums are not verified yet.
  absl::StatusOr<std::string> next();
  void rewind() { offset_ = 0; }
  // Writes all of it to a new file, which gets its name when it is verified and durable.
  absl::Status save(const std::string& path);

 private:
  uint64_t cluster_;
  core::founding_id founding_;
  snapshot_name name_;
  reader read_;
  uint64_t offset_ = 0;
};

}  // namespace troupe
