// The checksum of a machine's results in one batch: its own, or else one over their bytes.
#pragma once

#include <string>
#include <string_view>

#include "actors/machine.h"

namespace troupe {

class result_hasher {
 public:
  // `of` outlives it.
  explicit result_hasher(machine& of) : machine_(&of), hashes_bytes_(!of.take_checksum()) {}

  // Calls machine::apply. The checksum does not depend on how a batch is divided among calls.
  void apply(log_index first, frames_view commands, frames& results);
  // As machine::take_checksum.
  uint64_t take();

 private:
  void add_block(std::string_view block);

  machine* machine_;
  bool hashes_bytes_;
  uint64_t hash_ = 0;
  std::string rest_;  // less than a block
};

}  // namespace troupe
