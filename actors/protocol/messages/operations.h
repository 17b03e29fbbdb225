// Has CAF use one shared implementation for the messages of this folder, so that a file that sends
// or handles them compiles quickly (actors/runtime/compat/shared_messages.h). wire.h includes this
// file.
#pragma once

#include <array>

#include "../../runtime/compat/shared_behavior.h"
#include "type_ids.h"

namespace troupe {

// The messages that other folders define. Each is sent by one or two files.
using messages_of_other_folders =
    compat::type_list<load_machine, loaded_machine, wait_timeout, std::shared_ptr<errand>,
                      dial_request, dialed, greeting, greeted, refused, outgoing, envelope>;

extern const std::array<compat::type_operations, message_types::size> message_operations;

template <class T>
requires(message_types::has<T> && !messages_of_other_folders::has<T>)  //
    struct compat::shared_type<T> {
  static constexpr const type_operations* operations =
      &message_operations[message_types::index_of<T>()];
};

}  // namespace troupe
