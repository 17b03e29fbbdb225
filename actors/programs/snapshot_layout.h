// Where each part of a program's snapshot is stored (README.md has the format). Only this
// file knows the layouts of the releases: it reads each of them into today's form, and writes so
// that a release can load a snapshot exactly as long as the state needs no later cluster version.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "actors/programs/library_state.h"
#include "actors/programs/sessions/snapshot_section.h"

namespace troupe::snapshot_layout {

// Each function makes a whole snapshot, of the library's state and of a program with these `types`.
//
// For a struct that is encoded at once, without its last `omitted_fields`.
std::unique_ptr<snapshot_source> with_small_state(const library_state& library,
                                                  const program_types& types, std::string state,
                                                  uint64_t omitted_fields);
// For a struct that is encoded in steps.
std::unique_ptr<snapshot_source> with_large_state(const library_state& library,
                                                  const program_types& types,
                                                  std::unique_ptr<snapshot_source> state);
// For a struct that streams its own snapshots.
std::unique_ptr<snapshot_source> with_own_stream(const library_state& library,
                                                 const program_types& types,
                                                 std::unique_ptr<snapshot_source> stream);

struct content {
  program_types types;               // of the program that wrote it
  library_state library;             // its entries still have those types
  std::optional<std::string> state;  // absent: the struct's own stream follows in the reader
  uint64_t omitted_fields = 0;
};
// A snapshot that does not describe its types is taken to have those of `own`.
absl::StatusOr<content> read(section_reader& from, const program_types& own);

}  // namespace troupe::snapshot_layout
