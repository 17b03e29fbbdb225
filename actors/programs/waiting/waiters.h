// The actors behind actors/waiting.h, without the types of their handles.
#pragma once

#include <functional>

#include <caf/actor.hpp>
#include <caf/expected.hpp>
#include <caf/message.hpp>

#include "../../../proto/ids.h"

namespace troupe::untyped {

// It gets a response that is no error.
using wait_condition = std::function<caf::expected<bool>(const caf::message& response)>;

caf::actor with_wait(const caf::actor& handle, duration timeout, wait_condition is_met);
caf::actor watch_read(const caf::actor& handle, const caf::actor& receiver, caf::message request);

}  // namespace troupe::untyped
