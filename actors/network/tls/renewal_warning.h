// What a node logs when new files for TLS are wrong.
#pragma once

#include <string>

#include "absl/status/status.h"

namespace troupe {

inline std::string renewal_warning(const absl::Status& fault) {
  return std::string(fault.message()) +
         "; only the intact secrets and CAs of the files count, and if the new certificate is "
         "unusable, the old certificate stays in use";
}

}  // namespace troupe
