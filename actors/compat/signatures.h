// The signatures of typed actors: `replies_to<request>::with<response>` and `reacts_to<message>`.
#pragma once

#include "actors/compat/version.h"
#include "caf/typed_actor.hpp"

#if TROUPE_CAF_1
#include "caf/result.hpp"
#else
#include "caf/replies_to.hpp"
#endif

namespace troupe {

#if TROUPE_CAF_1

template <class... In>
struct replies_to {
  template <class... Out>
  using with = caf::result<Out...>(In...);
};
template <class... In>
using reacts_to = caf::result<void>(In...);

#else

using caf::reacts_to;
using caf::replies_to;  // NOLINT(misc-unused-using-decls): for those who include this

#endif

}  // namespace troupe
