// The types that the simulation's own actors send, for CAF 1.x.
#pragma once

#include "actors/runtime/compat/type_ids.h"

namespace troupe::sim {

using message_types = compat::type_list<struct admin_tick, struct client_tick, struct arrival,
                                        struct call_later, struct write_tick>;

}  // namespace troupe::sim

TROUPE_MESSAGE_LIST(troupe::compat::first_test_type_id, troupe::sim::message_types);
