// An error of a handler that chooses the status of its HTTP response.
#pragma once

#include <stdexcept>
#include <string>

#include <caf/error.hpp>

namespace troupe {

// A handler throws it, or returns it in a caf::expected. `status` is from 400 to 499; any other
// gives 422, as all other errors do. `what` is the text, and to_text prints "http 404: text".
class http_error : public caf::error, public std::runtime_error {
 public:
  http_error(int status, const std::string& text);

  using std::runtime_error::what;  // the error of CAF 1.x has one too
};

// 0 for any other error.
int http_status_in(const caf::error& error);

}  // namespace troupe
