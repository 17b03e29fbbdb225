// JSON as users get it.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace troupe {

// Paths, keys and values may be any bytes, and JSON takes text only: what is no UTF-8 becomes
// U+FFFD.
inline std::string json_text(const nlohmann::json& j) {
  return j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace troupe
