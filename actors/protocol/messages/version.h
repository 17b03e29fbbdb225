// The version that STATUS and --version show.
#pragma once

namespace troupe {

inline constexpr const char* version = "0.8.0";

}  // namespace troupe
