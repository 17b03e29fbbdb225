// An error of a handler that chooses the status of its HTTP response.
#pragma once

#include <string>

#include <caf/error.hpp>

namespace troupe {

// A handler returns it in a caf::expected, or throws it. `status` is from 400 to 499; any other
// gives 422, as all other errors do. to_text prints "http 404: text".
caf::error http_error(int status, std::string text);
// 0 for any other error.
int http_status_in(const caf::error& error);

}  // namespace troupe
