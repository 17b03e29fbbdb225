// JSON as users get it.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace troupe {

// Paths, keys and values may be any bytes, and JSON takes text only: what is no UTF-8 becomes
// U+FFFD. Such a member NAME of an object gets a sibling NAME_base64 with the exact bytes.
std::string json_text(nlohmann::json j);

}  // namespace troupe
