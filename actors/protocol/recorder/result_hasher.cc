#include "actors/protocol/recorder/result_hasher.h"

#include <algorithm>
#include <utility>

#include <xxhash.h>

#include "proto/mix_hash.h"

namespace troupe {

// XXH3's own streaming costs several times as much for a batch of one small result.
void result_hasher::apply(log_index first, frames_view commands, frames& results) {
  constexpr size_t block_size = 2048;
  const auto before = results.bytes().size();
  machine_->apply(first, commands, results);
  if (!hashes_bytes_) return;
  std::string_view added = results.bytes();
  added.remove_prefix(std::min(before, added.size()));
  while (rest_.size() + added.size() >= block_size) {
    const auto part = added.substr(0, block_size - rest_.size());
    added.remove_prefix(part.size());
    add_block(rest_.empty() ? part : std::string_view(rest_.append(part)));
  }
  rest_ += added;
}

uint64_t result_hasher::take() {
  if (!hashes_bytes_) return machine_->take_checksum().value_or(0);
  if (!rest_.empty()) add_block(rest_);
  return std::exchange(hash_, 0);
}

void result_hasher::add_block(std::string_view block) {
  hash_ = mix_hash(hash_, XXH3_64bits(block.data(), block.size()));
  rest_.clear();
}

}  // namespace troupe
