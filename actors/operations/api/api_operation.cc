#include "actors/operations/api/api_operation.h"

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"

namespace troupe {

std::string api_operation::schema_name() const {
  auto name = type + "." + message;
  for (auto& c : name)
    if (!absl::ascii_isalnum(c) && c != '.') c = '_';
  return name;
}

http::reply api_error(int status, const std::string& why, api_effect effect) {
  const nlohmann::json body{{"error", why},
                            {"may_have_taken_effect", effect == api_effect::possible}};
  return {{status, body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
           "application/json"},
          status == 503 || status == 429 ? "Retry-After: 1\r\n" : ""};
}

http::reply too_many_waiters() {
  return api_error(503, "half of api-max-connections are waiting already");
}

}  // namespace troupe
