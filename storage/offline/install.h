// Replaces the content of a data directory. All of it happens inside the directory, which may be a
// mount point or have a parent that cannot be written:
//
//   ctl-building/        the new content is built here; the old one still counts
//   RECOVER-UNFINISHED   the commit point: no node starts, and finish_install() does the rest
//   before-recovery/     the old content moves here
//   ctl-built/           the next name of ctl-building/; its content moves up
//
// At last before-recovery/ becomes <dir>.before-recovery where that is possible. An empty directory
// has RESTORE-UNFINISHED while it is filled, so that no node begins an empty cluster there.
// lost+found and hidden directories belong to the volume, and stay where they are.
//
// The caller keeps the directory locked, except for fill_empty().
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "storage/env/env.h"

namespace troupe::storage {

// Writes the new content into the directory that it is given.
using content_builder = absl::FunctionRef<absl::Status(const std::string&)>;

// After an error nothing has changed, unless install_interrupted(). kFailedPrecondition while the
// old content of an earlier call is there.
absl::Status replace_content(env& files, const std::string& dir, content_builder build);
// The same for a directory without content; kFailedPrecondition when it has some.
absl::Status fill_empty(env& files, const std::string& dir, content_builder build);

// Whether the commit point was passed, and later steps are missing.
absl::StatusOr<bool> install_interrupted(env& files, const std::string& dir);
absl::Status finish_install(env& files, const std::string& dir);

// The names that replace_content() moves.
absl::StatusOr<std::vector<std::string>> content_of(env& files, const std::string& dir);
// The place of the old content beside the directory.
std::string put_aside(const std::string& dir);
// Where the old content is, if there is any.
std::optional<std::string> find_old_content(env& files, const std::string& dir);

}  // namespace troupe::storage
