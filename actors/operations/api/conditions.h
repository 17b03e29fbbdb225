// The conditional headers of RFC 9110. Each is honoured, or the request is refused.
#pragma once

#include <cstdint>
#include <optional>

#include "actors/operations/api/api_operation.h"

namespace troupe {

enum class condition_target : uint8_t { write, tagged_read, untagged_read };

// Nothing if the request has no condition, or only such as wait_headers.h honours.
std::optional<http::reply> refusal_of_conditions(const http::request& r, condition_target target);

}  // namespace troupe
