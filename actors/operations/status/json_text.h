// JSON as users get it. Keys and values may be any bytes, and JSON takes only UTF-8.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace troupe {

// A string, or {"base64": …} if the bytes are no UTF-8.
nlohmann::json json_of_bytes(const std::string& bytes);
// Writes each string as json_of_bytes does.
std::string json_text(nlohmann::json j);
// Lays valid JSON out as dump(2) does. Parsing it would round the numbers of a user's document.
std::string indented_json(std::string_view text);
// For a sentence that people read, and that must stay a string: what is no UTF-8 becomes U+FFFD.
std::string readable_text(const std::string& bytes);

}  // namespace troupe
