#include "actors/entities/handle_description.h"

namespace troupe::entity_detail {

caf::message response_of_listing(const request_result& r) {
  return response_of_result<entity_keys>(r);
}

}  // namespace troupe::entity_detail
