// Which CAF this build uses. Only this folder may ask.
#pragma once

// CAF 0.17 uses its types, but does not include it.
#include <cstdint>

#include <caf/config.hpp>

// Not by CAF_VERSION, which lacks the major version in 1.0 and 1.1.
// NOLINTNEXTLINE(cppcoreguidelines-macro-usage): for the preprocessor
#define TROUPE_CAF_1 (CAF_MAJOR_VERSION == 1)

// CAF's main branch calls itself 1.1.0, but has dropped `set_down_handler` and this header. The
// header must be one that 0.17 lacks, since Debian's CAF may be on the include path too.
#if !(TROUPE_CAF_1 ? __has_include(<caf/event_based_mail.hpp>) &&         \
                         (CAF_MINOR_VERSION > 0 || CAF_PATCH_VERSION >= 2) \
                   : CAF_MAJOR_VERSION == 0 && CAF_MINOR_VERSION == 17)
#error "Troupe needs CAF 0.17, or a release of 1.x from 1.0.2 on, and not CAF's main branch"
#endif

namespace troupe::compat {

inline constexpr bool is_caf_1 = TROUPE_CAF_1;

}  // namespace troupe::compat
