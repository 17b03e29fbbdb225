// What the server needs to know of an HTTP/1 request. It reads no body, and closes the connection
// after one response, so no other header can change the meaning.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace troupe::http {

struct request {
  std::string method;
  std::string path;   // decoded, without the query
  std::string query;  // what follows the "?", as it was sent
  std::string host;   // of the header `Host`, without the port; empty if there is none
};

// `head` begins with the request line. Nothing, if it is malformed or ends before the empty line.
std::optional<request> parse_request(std::string_view head);

}  // namespace troupe::http
