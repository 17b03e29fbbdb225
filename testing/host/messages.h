// All that the host and its plain peer share.
#pragma once

#include <cstdint>

#include "caf/typed_actor.hpp"

struct add {
  int64_t amount = 0;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, add& m) {
  return f(m.amount);
}

using counter_actor = caf::typed_actor<caf::replies_to<add>::with<int64_t>>;
