// The snapshots and digests of a replicated actor (README.md has the format).
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "actors/replicated/library_state.h"

namespace troupe {

// The snapshot is read back while it is made, so that the log is never purged for one that would
// not load. For such a snapshot, snapshot_of throws, or the source that it returns fails.
std::unique_ptr<snapshot_source> snapshot_of(erased_state& state, const library_state& library);
absl::StatusOr<library_state> restore_into(erased_state& state, snapshot_source& from);
std::unique_ptr<digest_source> digest_of(erased_state& state, const agenda& asked);

// These read an image in small steps, between which the state may change.
std::unique_ptr<snapshot_source> snapshot_of_image(codec::image state);
std::unique_ptr<digest_source> digest_of_image(codec::image state, uint64_t scheme);

}  // namespace troupe
