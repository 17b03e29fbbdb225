// Sorts errors into those that may pass and those that are final.
#pragma once

#include <chrono>
#include <string>

#include <absl/status/status.h>

namespace troupe::storage {

// As absl::ErrnoToStatus, but each error of the medium is kUnknown, as EIO is, and a device that is
// away for now is kUnavailable.
absl::Status status_of_errno(int error_number, const std::string& what);

// kDataLoss for bytes that the disk does not give now. Unlike corrupt bytes, a later read may find
// them intact, so they must not be removed or overwritten while they may be the only copy.
absl::Status unreadable_error(const std::string& message);
bool is_unreadable(const absl::Status& error);

// Whether an errno says that descriptors or kernel memory ran out. The call did nothing, so
// posix_env repeats it, for `shortage_timeout` at most.
bool is_shortage(int error_number);
inline constexpr std::chrono::seconds shortage_timeout{30};

// Whether opening a file would have to wait now. Work that can be put off, such as scrubbing, is.
bool lacks_descriptors();

// Whether the same attempt will fail again until an operator acts: the data is corrupt, refused,
// another node's or a newer version's. A full, failing, read-only or missing disk and a shortage
// may pass. The node's exit code and a host's restarts of its replicas both follow from this.
bool is_final(const absl::Status& error);

}  // namespace troupe::storage
