// How log lines and problems name the key of an entity.
#pragma once

#include <string>

#include "absl/strings/escaping.h"

namespace troupe {

inline std::string key_text(const std::string& key) {
  constexpr size_t max_shown = 200;
  return "key '" + absl::CHexEscape(key.substr(0, max_shown)) +
         (key.size() > max_shown ? "...'" : "'");
}

}  // namespace troupe
