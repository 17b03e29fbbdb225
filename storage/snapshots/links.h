// The parts of a snapshot's state that stay in the files of a machine. The snapshot has hard links
// to those, and its own file ends with a table of the ranges that it leaves out (FORMAT.md).
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/statusor.h>

#include "../../proto/file_place.h"
#include "../env/env.h"

namespace troupe::storage {

// The number that all links of one snapshot have in their names, and no others in its directory.
enum class link_set : uint64_t { none };
// Nothing if that is not the name of a link.
std::optional<link_set> set_of_link(const std::string& name);

// A row of the table. The n-th one is about the n-th link.
struct linked_range {
  uint64_t begin = 0;  // in the state
  uint64_t length = 0;
  uint64_t offset = 0;  // in the linked file
};

// Makes the links of one snapshot.
class link_writer {
 public:
  link_writer(env& files, std::string dir, link_set set)
      : files_(files), dir_(std::move(dir)), set_(set) {}

  // The state has `bytes` at `begin`, and so has the file at `place`. False if they must be copied:
  // after the first file that cannot be linked, all are.
  bool add(uint64_t begin, std::string_view bytes, const file_place& place);
  bool empty() const { return ranges_.empty(); }
  // Makes the links durable, and returns the table.
  absl::StatusOr<std::string> finish();

 private:
  absl::Status link(std::string_view bytes, const file_place& place);

  env& files_;
  const std::string dir_;
  const link_set set_;
  std::vector<linked_range> ranges_;
  std::string source_;  // of the last link
  bool failed_ = false;
};

// Where the state is in a snapshot without links: after the header, in blocks that each follow a
// frame.
struct snapshot_layout {
  std::string header;
  uint64_t frame_size = 0, block_size = 0;
};

struct joined_snapshot {
  // Reads as the file that the snapshot would be without links. It has one link open at a time, so
  // they must keep their names. kDataLoss where one is missing or too short.
  std::unique_ptr<file> bytes;
  link_set links = link_set::none;
};
// kDataLoss if `own`, the snapshot's own file, does not end with an intact table.
absl::StatusOr<joined_snapshot> join_links(std::unique_ptr<file> own, snapshot_layout layout);

}  // namespace troupe::storage
