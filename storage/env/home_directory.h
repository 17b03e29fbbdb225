// Paths that begin with the user's home directory.
#pragma once

#include <optional>
#include <string>

#include <absl/strings/string_view.h>

namespace troupe::storage {

// `~/` at the beginning is the home directory, which a shell does not put there in
// `--data_dir=~/data`. Nothing if $HOME is not set. Where a file of the working directory has that
// very name, it is meant: older versions knew no home directory, and made directories named `~`.
std::optional<std::string> expand_home(absl::string_view path);

}  // namespace troupe::storage
