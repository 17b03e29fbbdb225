#include "tools/node/kv/machine.h"

#include <algorithm>
#include <array>
#include <span>

#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/snapshot/digest.h"
#include "tools/node/kv/snapshot/snapshot.h"

namespace troupe::kv {

namespace {

constexpr size_t fetched_at_once = 16;

bool is(std::string_view command, op what) { return command.size() >= 2 && op(command[0]) == what; }

// The hash of the command's first argument, which is mostly its key. A client's words begin with
// their command.
uint64_t hash_of_key(std::string_view command) {
  std::string_view key;
  arguments args(command.substr(std::min<size_t>(command.size(), 2)));
  args.next(key);
  if (is(command, op::call) || is(command, op::ask)) args.next(key);
  return table::hash_of(key);
}

void fetch_keys_of_pipeline(const table& data, std::string_view pipeline) {
  arguments parts(pipeline.substr(2));
  parts.take();
  std::array<uint64_t, fetched_at_once> hashes;
  for (size_t some = hashes.size(); some == hashes.size();) {
    some = 0;
    for (std::string_view part; some < hashes.size() && parts.next(part);)
      hashes[some++] = hash_of_key(part);
    data.fetch(std::span(hashes).first(some));
  }
}

}  // namespace

// To wait for the memory of each key would take longer than the commands, so that of a few is
// fetched at once. Few keys are in the processor's cache anyway.
void machine::apply(log_index first, frames_view batch, frames& results) {
  constexpr uint64_t few = 5000;
  std::array<uint64_t, fetched_at_once> hashes;
  auto next = batch.begin();
  for (size_t left = batch.size(), some = 0; left > 0; left -= some) {
    some = std::min(left, hashes.size());
    if (data_.size() > few) {
      auto ahead = next;
      for (size_t i = 0; i < some; ++i) hashes[i] = hash_of_key(*ahead++);
      data_.fetch(std::span(hashes).first(some));
    }
    for (size_t i = 0; i < some; ++i, first = first.next()) {
      if (data_.size() > few && is(*next, op::pipeline)) fetch_keys_of_pipeline(data_, *next);
      engine_.apply(first, *next++, results);
    }
  }
  engine_.show();
}

void machine::query(std::string_view question, frames& results) {
  engine_.query(question, results);
}

std::unique_ptr<snapshot_source> machine::begin_snapshot() {
  return std::make_unique<snapshot>(data_, pages_, rest_);
}

std::unique_ptr<digest_source> machine::begin_digest() {
  return digest_in_memory(data_, pages_, rest_);
}

absl::Status machine::restore(snapshot_source& from) {
  auto how = kv::restore(from, data_, rest_);
  engine_.on_restored();
  // kDataLoss would mean that the old state is still there, but it was cleared.
  return absl::IsDataLoss(how) ? absl::InternalError(how.message()) : how;
}

}  // namespace troupe::kv
