// The signatures of typed actors: `replies_to<request>::with<response>` and `reacts_to<message>`.
#pragma once

#include <caf/typed_actor.hpp>

#include "spawn_without_arguments.h"
#include "version.h"

#if TROUPE_CAF_1
#include <type_traits>

#include <caf/result.hpp>
#else
#include <caf/replies_to.hpp>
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

#if TROUPE_CAF_1 && CAF_VERSION < 10100

namespace troupe {
struct tick;
}  // namespace troupe

#if CAF_MINOR_VERSION == 0

namespace troupe::compat {

template <class Unwanted, class Kept, class... Rest>
struct without {
  using type = Kept;
};
template <class Unwanted, class... Kept, class First, class... Rest>
struct without<Unwanted, caf::type_list<Kept...>, First, Rest...>
    : without<Unwanted,
              std::conditional_t<std::is_same_v<Unwanted, First>, caf::type_list<Kept...>,
                                 caf::type_list<Kept..., First>>,
              Rest...> {};

}  // namespace troupe::compat

// CAF 1.0 checks a behavior in memory that doubles with each signature: more than 19 GB for the
// server's. This applies only to the interfaces of Troupe's own actors, which take a `tick`.
template <class... Signature, class Unwanted>
requires(std::is_same_v<Signature, caf::result<void>(troupe::tick)> ||
         ...) struct caf::detail::tl_remove<caf::type_list<Signature...>, Unwanted>
    : troupe::compat::without<Unwanted, caf::type_list<>, Signature...> {
};

#endif
#endif
