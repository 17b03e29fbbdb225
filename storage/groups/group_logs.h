// The engine of a host's logs: the journal, or one that the caller provides. Thread safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/groups/group_storage.h"

namespace troupe::storage {

class group_logs {
 public:
  virtual ~group_logs() = default;

  // Opens the log in a group's directory. This object must outlive it.
  virtual absl::StatusOr<std::shared_ptr<log_storage>> open(const std::string& dir,
                                                            uint64_t incarnation) = 0;
  // Durably discards what is known of a closed group outside of its directory.
  virtual absl::Status forget(const std::string& /*name*/) { return absl::OkStatus(); }

  // As in group_storage.
  virtual bool defers_syncs() const { return false; }
  virtual absl::Status commit() { return absl::OkStatus(); }
  virtual absl::Status probe() = 0;
  virtual bool wants_checkpoint() const { return false; }
  virtual absl::Status checkpoint() { return absl::OkStatus(); }
  virtual group_storage::usage used() const = 0;
};

// The caller keeps the host's directory locked. `files` must outlive the result.
absl::StatusOr<std::unique_ptr<group_logs>> open_journaled_logs(
    env& files, const group_storage_options& options);
// The same with options.open_log.
std::unique_ptr<group_logs> make_separate_logs(env& files, const group_storage_options& options);

}  // namespace troupe::storage
