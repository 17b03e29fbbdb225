// Corruption in the files of a node: changed bytes, bad blocks and misdirected writes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "proto/batch.h"
#include "proto/ids.h"
#include "storage/env/memory_env.h"
#include "testing/simulator/cluster/dice.h"

namespace troupe::sim {

// Changes one byte of a header or a batch in the segments of `log_dir`. A mark or a later segment
// shows that the byte was durable once: bytes after the last mark cannot be told from a torn write
// (FORMAT.md). False when there is no such byte.
bool flip_durable_byte(storage::env& files, const std::string& log_dir, dice& chance);

// The same for the batch with this entry.
bool flip_byte_of_entry(storage::env& files, const std::string& log_dir, log_index entry,
                        dice& chance);
// The same for the header of the oldest segment.
bool flip_byte_of_header(storage::env& files, const std::string& log_dir, dice& chance);

// Changes any byte of the newest snapshot in `snapshots_dir`. False when there is none.
bool flip_byte_of_snapshot(storage::env& files, const std::string& snapshots_dir, dice& chance);
// Removes the whole snapshot.
bool remove_snapshot(storage::env& files, const std::string& snapshots_dir);

// -- bad blocks and misdirected writes ------------------------------------------------------------

// A place in a file that a write was meant for, or may land at.
struct extent {
  enum class kind { batch, end_of_log, vote, snapshot };

  kind what = kind::batch;
  std::string path;
  uint64_t offset = 0, size = 0;
  uint64_t room = 0;       // how many bytes from `offset` on a write may overwrite
  batch_ptr entries = {};  // of a batch

  bool overlaps(const extent& other) const;
};

// In the data directory `dir`: each batch that is shown to be durable, the zeros behind the log,
// one of two equal copies of the vote, and one sector of the newest snapshot.
std::vector<extent> extents_in(storage::env& files, const std::string& dir, dice& chance);

// A sector in `place` or just behind it, unless that would leave the room of the place.
std::optional<extent> any_sector_of(const extent& place, dice& chance);
storage::sector_fault any_sector_fault(dice& chance);
// Any sector of the newest snapshot cannot be read any more. False when there is no snapshot.
bool spoil_block_of_snapshot(storage::memory_env& files, const std::string& snapshots_dir,
                             dice& chance);

struct misdirected_write {
  extent from, to;

  // Whether it changes bytes of `e`.
  bool hits(const extent& e) const;
  // Leaves the files as they are after a power cut, if the disk took the write for the other
  // place: the bytes are at `to`, and `from` has the zeros that it had before.
  void apply(storage::env& files) const;
};

}  // namespace troupe::sim
