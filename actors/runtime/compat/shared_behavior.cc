#include "actors/runtime/compat/version.h"

#if !TROUPE_CAF_1

#include <algorithm>

#include "actors/runtime/compat/shared_behavior.h"

namespace troupe::compat {

handler_table::~handler_table() = default;

caf::match_case::result handler_table::invoke(visitor& result, caf::type_erased_tuple& message) {
  if (message.size() != 1) return caf::match_case::no_match;
  const auto type = message.type(0);
  // CAF's own types have a number, and all others a type_info.
  const auto found = std::ranges::find_if(entries_, [&](const entry& e) {
    return e.type.first == type.first && (type.first != 0 || *e.type.second == *type.second);
  });
  if (found == entries_.end()) return caf::match_case::no_match;
  caf::message own_copy;
  void* value = const_cast<void*>(message.get(0));
  if (found->modifies && message.shared()) {
    own_copy = caf::message::copy(message);
    value = own_copy.get_mutable(0);
  }
  return found->call(found->handler, value, result) ? caf::match_case::match
                                                    : caf::match_case::skip;
}

}  // namespace troupe::compat

#endif
