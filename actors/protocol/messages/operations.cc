#include "actors/protocol/messages/operations.h"

#include "actors/protocol/messages/host_messages.h"
#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/task_messages.h"
#include "actors/runtime/compat/operations_for.h"

namespace troupe {
namespace {

template <class... Messages>
constexpr auto operations_for_each(compat::type_list<Messages...> /*list*/) {
  return std::array{compat::operations_for<Messages>()...};
}

}  // namespace

constinit const std::array<compat::type_operations, message_types::size> message_operations =
    operations_for_each(message_types());

}  // namespace troupe
