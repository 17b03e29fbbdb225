#include "actors/entities/handle_description.h"

#include "actors/entities/program/shard_requests.h"

namespace troupe::entity_detail {

const feed_type* feed_of_handle(const actor_description& handle) {
  return handle.extension.has_value() ? std::any_cast<const feed_type*>(handle.extension) : nullptr;
}

caf::message response_of_listing(const request_result& r) {
  return response_of_result<entity_keys>(r);
}

std::string query_for_runs(const std::string& workflow, const list_runs& what) {
  return bytes_of({for_shard(shard_request::runs), codec::encode(std::pair(workflow, what))});
}

// A release that does not know a query gives an empty result.
caf::message response_of_runs(const request_result& r) {
  if (r.code == raft_errc::none && (*r.results.begin()).empty())
    return caf::make_message(rollout_error("a shard's leader cannot list runs yet"));
  return response_of_result<run_page>(r);
}

}  // namespace troupe::entity_detail
