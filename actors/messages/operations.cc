#include "actors/messages/operations.h"

#include "actors/compat/operations_for.h"
#include "actors/messages/host_messages.h"
#include "actors/messages/messages.h"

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
