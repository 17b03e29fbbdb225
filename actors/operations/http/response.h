// What a status page (status_pages.h) answers.
#pragma once

#include <string>

namespace troupe {

struct http_response {
  int status = 200;
  std::string body = {};
  std::string type = "text/plain; charset=utf-8";                     // for the header Content-Type
  std::string policy = "default-src 'none'; frame-ancestors 'none'";  // Content-Security-Policy
};

}  // namespace troupe
