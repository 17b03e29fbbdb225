// The options of a front that connects to a group. `what` must outlive that front.
#pragma once

#include <string>
#include <vector>

#include "actors/programs/sessions/front.h"
#include "actors/replicated.h"

namespace troupe::untyped {

absl::StatusOr<front::options> front_options_of_client(caf::actor_system& system,
                                                       const actor_description& what,
                                                       const std::vector<std::string>& addresses,
                                                       const client_options& options,
                                                       connect_mode mode);
absl::StatusOr<front::options> front_options_at_host(const group_host& host,
                                                     const actor_description& what,
                                                     const std::string& group, duration timeout,
                                                     connect_mode mode);

}  // namespace troupe::untyped
