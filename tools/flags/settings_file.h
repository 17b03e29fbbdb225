// A file of settings: lines `name = value`, and comments behind '#'.
// tools/docs/redis/configuration.md has the rules.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace troupe::tools {

inline constexpr size_t max_settings_bytes = 1 << 20;

struct file_setting {
  size_t line = 0;   // from 1
  std::string name;  // in small letters
  std::string value;
};

// Returns the settings in their order; each name is there once. An error is one line that names the
// line of the file.
absl::StatusOr<std::vector<file_setting>> parse_settings(const std::string& bytes);

// The same, of a file. The error begins with its path.
absl::StatusOr<std::vector<file_setting>> read_settings(const std::string& path);

}  // namespace troupe::tools
