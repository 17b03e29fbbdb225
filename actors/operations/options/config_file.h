// CAF's configuration file, with the encodings and comments of Troupe's other text files.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "caf/fwd.hpp"

namespace troupe::options {

// Returns the file that `arguments` name, or else the first that CAF finds by itself, as a text
// that CAF can parse. Empty if there is no file. `usual_file` may be null. An error begins with the
// path.
absl::StatusOr<std::string> read_config_file(caf::actor_system_config& config,
                                             const std::vector<std::string>& arguments,
                                             const char* usual_file);

}  // namespace troupe::options
