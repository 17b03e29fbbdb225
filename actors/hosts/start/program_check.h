// member_options::check_against: whether this program could run on the data of a running cluster or
// of a backup. The check changes neither.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/hosts/group_kind.h"
#include "actors/member_options.h"

namespace troupe {

// Makes an empty machine, and never null.
using machine_maker = std::function<std::shared_ptr<machine>()>;

// Both block, and return what they have checked, for people. kFailedPrecondition: the program does
// not fit. Any other error: that could not be found out.
absl::StatusOr<std::string> check_actor_program(caf::actor_system& system,
                                                const member_options& options,
                                                const machine_maker& make);
absl::StatusOr<std::string> check_host_program(caf::actor_system& system,
                                               const member_options& options,
                                               const std::vector<group_kind>& kinds);

[[noreturn]] void exit_with(const absl::StatusOr<std::string>& checked);

}  // namespace troupe
