// Sends the request of a public message, and holds it if its caller wants to wait.
#pragma once

#include <memory>
#include <string>

#include "actors/programs/api/encoded_front.h"
#include "actors/programs/api/json_message.h"

namespace troupe {

struct api_target {
  encoded_front front;
  std::string prefix = {};  // as in json_message::entry_for
};

api_call call_with_entry(std::shared_ptr<const json_message> message, api_target target,
                         std::string entry, const api_request& request, http::responder respond);

}  // namespace troupe
