// Makes a corrupt log usable again: quarantines everything from the first corruption on, and
// records how far the log went, so that the node keeps its promises until it has those entries
// again. Protocol-Aware Recovery (FAST 2018) explains why a node should neither forget its promises
// nor stop.
//
// May be interrupted anywhere and started again. Deletes and overwrites nothing: the quarantined
// files stay until the log is repaired (aside_names.h, salvage.h).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/durable/segment_scan.h"
#include "storage/env/env.h"
#include "storage/env/file_content.h"
#include "storage/identity.h"
#include "storage/log_storage.h"

namespace troupe::storage {

// What other files say about a log.
struct known_of_log {
  noted_end noted;
  log_id covered;   // the end of the newest snapshot; empty: there is none
  leader_id voted;  // of the saved vote: no entry has a later leader
};

// Where the intact part of a log ends. A later read may give other bytes, so this has all that the
// cut needs.
struct log_damage {
  // What is missing after the cut. If unreadable bytes hide the end of the log, `lost.last` is the
  // greatest log id that they can hold.
  lost_entries lost;
  // Of the segment after the cut: its own, or a new one if that is corrupt. It was read apart from
  // `content`, in which it may be unreadable.
  segment_header header;
  uint64_t offset = 0;          // nothing counts from there on; 0: not even the header
  bool first = false;           // there is no segment before it
  file_content content;         // of the segment
  std::vector<uint64_t> later;  // the sequences of the segments after it
};

// The first corruption of the log in `log_dir`; nothing when it finds none. Changes nothing.
//
// kDataLoss when the missing entries are unknown and only a person can decide: no segment is left;
// or there is no snapshot, and either the entry before the oldest segment is unknown or a corrupt
// header may have made the older segments void.
absl::StatusOr<std::optional<log_damage>> find_damage(env& files, const std::string& log_dir,
                                                      const identity& owner,
                                                      const known_of_log& known);

// Quarantines everything from that corruption on. Durable when it returns; the log can be opened
// then. Precondition: `at.lost` is recorded durably.
absl::Status cut_damage(env& files, const std::string& log_dir, const log_damage& at);

}  // namespace troupe::storage
