// How a request travels to its front with an idempotency key: as the message (request, key).
#pragma once

#include <string>
#include <utility>

#include "actors/runtime/compat/mail.h"

namespace troupe {

inline caf::message idempotent_message(caf::message request, std::string key) {
  return caf::make_message(std::move(request), std::move(key));
}

// Null unless `m` is an idempotent_message.
const caf::message* request_in(const auto& m) {
  if (!m.template match_elements<caf::message, std::string>()) return nullptr;
  const auto& request = m.template get_as<caf::message>(0);
  return request.empty() ? nullptr : &request;
}

}  // namespace troupe
