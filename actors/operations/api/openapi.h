// The document at /openapi.json, in OpenAPI 3.0.
#pragma once

#include <span>
#include <string>

#include "actors/operations/api/api_operation.h"

namespace troupe {

std::string openapi_document(std::span<const api_operation> operations, bool needs_token);

}  // namespace troupe
