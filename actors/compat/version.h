// Which CAF this build uses. Only this folder may ask.
#pragma once

#include <caf/config.hpp>

// Not by CAF_VERSION, which lacks the major version in 1.0 and 1.1.
// NOLINTNEXTLINE(cppcoreguidelines-macro-usage): for the preprocessor
#define TROUPE_CAF_1 (CAF_MAJOR_VERSION == 1)

static_assert(TROUPE_CAF_1 ? CAF_MINOR_VERSION > 0 || CAF_PATCH_VERSION >= 2
                           : CAF_MAJOR_VERSION == 0 && CAF_MINOR_VERSION == 17,
              "Troupe needs CAF 0.17, or 1.x from 1.0.2 on");

namespace troupe::compat {

inline constexpr bool is_caf_1 = TROUPE_CAF_1;

}  // namespace troupe::compat
