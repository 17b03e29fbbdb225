#include "storage/env/errors.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

namespace troupe::storage {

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
