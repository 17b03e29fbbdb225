#include "storage/env/errors.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "absl/strings/cord.h"

namespace troupe::storage {
namespace {

constexpr const char* unreadable_payload = "troupe.storage.unreadable";

}  // namespace

absl::Status status_of_errno(int error_number, const std::string& what) {
  auto status = absl::ErrnoToStatus(error_number, what);
  // Past the page cache, a bad sector of SCSI or NVMe is ENODATA, which Abseil takes for a full
  // disk, and a failed integrity check is EILSEQ.
  if (error_number == ENODATA || error_number == EILSEQ)
    return absl::UnknownError(status.message());
  // Abseil takes a busy device and a FUSE mount without its server for final.
  if (error_number == EBUSY || error_number == ENOTCONN)
    return absl::UnavailableError(status.message());
  return status;
}

absl::Status unreadable_error(const std::string& message) {
  auto error = absl::DataLossError(message);
  error.SetPayload(unreadable_payload, absl::Cord());
  return error;
}

bool is_unreadable(const absl::Status& error) {
  return error.GetPayload(unreadable_payload).has_value();
}

bool is_shortage(int error_number) {
  return error_number == EMFILE || error_number == ENFILE || error_number == ENOMEM;
}

bool lacks_descriptors() {
  const int probe = ::open("/", O_PATH | O_CLOEXEC);
  if (probe < 0) return is_shortage(errno);
  ::close(probe);
  return false;
}

bool is_final(const absl::Status& error) {
  return absl::IsDataLoss(error) || absl::IsUnimplemented(error) ||
         absl::IsFailedPrecondition(error) || absl::IsInvalidArgument(error) ||
         absl::IsAlreadyExists(error);
}

}  // namespace troupe::storage
