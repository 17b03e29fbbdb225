// A whole file as bytes, of which only what was read lately takes memory.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace troupe::tools {

// Only for regular files. Nobody may cut the file while its bytes are in use.
absl::StatusOr<std::shared_ptr<const std::string_view>> map_file(const std::string& path);

}  // namespace troupe::tools
