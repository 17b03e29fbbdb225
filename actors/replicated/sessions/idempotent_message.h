// How a request travels to its front with an idempotency key: as the message (request, key).
#pragma once

#include <string>

#include "caf/actor.hpp"
#include "caf/message.hpp"

namespace troupe {

caf::message idempotent_message(caf::message request, std::string key);

// Null unless `m` is an idempotent_message.
const caf::message* request_in(const auto& m) {
  if (!m.template match_elements<caf::message, std::string>()) return nullptr;
  const auto& request = m.template get_as<caf::message>(0);
  return request.empty() ? nullptr : &request;
}

// Returns a handle that adds the key to each request for `handle`.
caf::actor add_idempotency_key(const caf::actor& handle, std::string key);

}  // namespace troupe
