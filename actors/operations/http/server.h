// Serves a few pages over HTTP. They only tell something: no request changes anything.
//
// A browser lets every web site send requests to this host, and a site can have its own name
// resolve to this host's address. So a request must name the server by an IP address or by a name
// that is known to be its own, and no other site may embed or read an answer. Monitors use names
// that the server cannot know, so their pages are exempt.
//
// Each page is made by a thread of its own, so a slow page delays no other.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"
#include "actors/operations/http/response.h"

namespace troupe::http {

using page = std::function<http_response(std::string_view query)>;

struct server_options {
  endpoint at;
  uint16_t ports = 1;           // so many are tried, from that of `at`
  std::set<std::string> names;  // of this host, beside `localhost` and the one in `at`
  // By path. The functions are called from any thread, several at a time.
  std::map<std::string, page> pages;
  // Paths that are served whatever name the request uses, since monitors ask for them.
  std::set<std::string> any_name = {"/healthz", "/readyz", "/metrics", "/may-stop"};
  std::set<std::string> probes;  // paths whose functions return at once; they wait in no queue
  duration timeout = std::chrono::seconds(5);  // for each of request, page and response
};

class server {
 public:
  static absl::StatusOr<std::unique_ptr<server>> start(server_options options);
  // Where it listens.
  virtual const endpoint& at() const = 0;
  // Ends at once, also in the middle of an answer.
  virtual ~server() = default;
};

}  // namespace troupe::http
