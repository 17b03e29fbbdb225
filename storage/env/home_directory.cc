#include "storage/env/home_directory.h"

#include <cstdlib>
#include <filesystem>

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

namespace troupe::storage {

std::optional<std::string> expand_home(absl::string_view path) {
  std::error_code unreachable;
  if (!absl::StartsWith(path, "~/") || std::filesystem::exists(std::string(path), unreachable))
    return std::string(path);
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home == '\0') return std::nullopt;
  return absl::StrCat(home, path.substr(1));
}

}  // namespace troupe::storage
