// How much room the files of a node take on its disk, and how fast that disk is.
#pragma once

#include <string>

#include "../../../proto/ids.h"

namespace troupe {

struct disk_use {
  byte_count log, snapshots;
  byte_count state;        // of the machine; 0: it is in memory
  byte_count quarantined;  // what was found to be corrupt and is not repaired yet
  byte_count free;         // for anybody who writes there; no_bound: unknown
  // Syncs of the log, in the last second in which there were any.
  duration sync{}, longest_sync{};
  bool full = false;   // the node refuses writes until there is space
  duration syncing{};  // how long the sync has taken so far that runs now

  // Whether anybody has looked.
  explicit operator bool() const { return log || free; }
  bool operator==(const disk_use&) const = default;
};

// One line, which also says what the node does about it.
std::string text_of(const disk_use& d);

}  // namespace troupe
