// How long somebody waits.
#pragma once

#include <algorithm>

#include "actors/runtime/compat/mail.h"
#include "caf/sec.hpp"
#include "proto/ids.h"

namespace troupe {

// Can be added to a time. A caller may pass duration::max(), but nobody waits longer than a year.
constexpr duration bounded(duration patience) {
  return std::clamp<duration>(patience, duration::zero(), std::chrono::hours(24 * 365));
}

// Ends a request that `self` has sent with `caf::infinite`, as CAF does when a timeout is over.
template <class Self>
void give_up(Self* self, caf::message_id response) {
  compat::enqueue(self->ctrl(), self->ctrl(), response, caf::error(caf::sec::request_timeout),
                  self->context());
}

}  // namespace troupe
