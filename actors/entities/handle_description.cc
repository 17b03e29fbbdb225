#include "actors/entities/handle_description.h"

namespace troupe::entity_detail {

const feed_type* feed_of_handle(const actor_description& handle) {
  return handle.extension.has_value() ? std::any_cast<const feed_type*>(handle.extension) : nullptr;
}

caf::message response_of_listing(const request_result& r) {
  return response_of_result<entity_keys>(r);
}

}  // namespace troupe::entity_detail
