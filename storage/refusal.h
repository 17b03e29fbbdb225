// The file that marks data as refused for good (log_storage::refuse). Its presence counts; its
// content is a line for the operator, which a full disk or a power cut may leave out.
#pragma once

#include <string>
#include <string_view>

#include <absl/status/status.h>

#include "storage/env/env.h"

namespace troupe::storage {

inline constexpr char refusal_file[] = "REFUSED";

// log_storage::refusal() for a file at `path` with this content.
absl::Status refusal_in(const std::string& path, std::string_view content);
// The same for a data directory; OK without such a file.
absl::Status read_refusal(env& files, const std::string& dir);

}  // namespace troupe::storage
