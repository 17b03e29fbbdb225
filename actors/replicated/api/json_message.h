// One public message: from the body of a request to an entry, and from its result to the response.
#pragma once

#include <string>

#include "actors/operations/api/api_operation.h"
#include "actors/replicated/types/actor_description.h"
#include "actors/replicated/types/schema.h"

namespace troupe {

class json_message {
 public:
  // Both live until the process ends.
  json_message(const actor_description& program, const actor_description::public_message& which);

  // Without its `call`.
  api_operation describe(const std::string& type, std::string key_name) const;
  // `prefix` has the fields before the message in the wrapper of a shard.
  absl::StatusOr<std::string> entry_for(std::string_view prefix, const api_request& request) const;
  http::reply reply_for(raft_errc code, const std::string& result) const;

 private:
  bool is_readable(std::string_view body) const;

  const actor_description& program_;
  const actor_description::public_message& which_;
  const bool is_read_;
  const codec::schema message_, result_;
};

}  // namespace troupe
