// The snapshots and digests of a program (README.md has the format).
#pragma once

#include <memory>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "actors/programs/library_state.h"

namespace troupe {

// The snapshot is read back while it is made, so that the log is never purged for one that would
// not load. For such a snapshot, snapshot_of throws, or the source that it returns fails.
std::unique_ptr<snapshot_source> snapshot_of(erased_state& state, const library_state& library);
std::unique_ptr<digest_source> digest_of(erased_state& state, const agenda& asked);
std::unique_ptr<digest_source> digest_with_agenda(std::unique_ptr<digest_source> digest,
                                                  const agenda& asked);

// Reads the library's part of a snapshot, and calls `load` for the rest.
absl::Status read_snapshot(const actor_description& program, snapshot_source& from,
                           absl::FunctionRef<absl::Status(snapshot_parts)> load);
// For snapshot_parts::state.
absl::Status load_state(erased_state& into, std::string_view bytes);

// These read an image in small steps, between which the state may change.
std::unique_ptr<snapshot_source> snapshot_of_image(codec::image state);
std::unique_ptr<digest_source> digest_of_image(codec::image state, uint64_t scheme);

}  // namespace troupe
