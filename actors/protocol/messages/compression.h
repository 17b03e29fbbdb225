// zstd for strings of bytes, each compressed by itself.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace troupe {

// `level`: 1 (fast) to 19 (small).
std::string compress(std::string_view bytes, int level);
// Reverses compress(); `length` is that of the result. kDataLoss when `bytes` do not give that.
absl::StatusOr<std::string> decompress(std::string_view bytes, size_t length);

}  // namespace troupe
