// The command_format of a replicated actor: tells the node which programs fit the cluster, and
// gives its leader a command_filter.
#pragma once

#include <memory>

#include "actors/command_format.h"
#include "actors/replicated/types/actor_description.h"

namespace troupe {

struct format_options {
  bool is_group = false;  // as the argument of actor_machine's constructor
  bool streams = false;   // the struct streams its own snapshots
};

// `program` must outlive the result.
std::shared_ptr<const command_format> make_format(const actor_description& program,
                                                  format_options options);

// Decodes the payload of own_request::members. The result lacks the decision, which the machine
// has.
command_format::readers readers_in(std::string_view payload);

}  // namespace troupe
