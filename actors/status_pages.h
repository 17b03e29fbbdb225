// Probes, metrics and the status page of a node or a host. tools/docs/reference/monitoring.md lists
// the paths.
//
// member_options::http_address serves them. This class is for a program that has an HTTP server of
// its own, or starts its node in another way.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include <absl/status/statusor.h>

#include "network/dialer.h"
#include "operations/http/response.h"
#include "prometheus/exposition.h"
#include "raft.h"
#include "status_page_options.h"

namespace troupe {

class group_host;

// Cheap to copy, and thread safe. It does not keep the node running. It has a thread that looks for
// stalls.
class status_pages {
 public:
  // kUnavailable if no thread can be started.
  static absl::StatusOr<status_pages> of(const raft& node, status_page_options options = {});
  static absl::StatusOr<status_pages> of(const group_host& host, status_page_options options = {});

  // The response to a GET. `target` is the path and query of the request, such as "/readyz". The
  // page "/" asks for "cluster" beside itself, so all may stand below a prefix that ends with "/".
  // Only "/cluster" waits, for 0.6 s at most.
  http_response respond(std::string_view target) const;

  struct server_options {
    endpoint at;
    // Browsers may use these names of this machine, beside IP addresses, `localhost` and `at`.
    std::set<std::string> names = {};
    uint16_t ports = 1;  // so many are tried, from that of `at`
  };
  // Serves them on threads of their own until the node or host exits. Returns where it listens.
  absl::StatusOr<endpoint> serve(server_options where) const;

  struct content;

 private:
  explicit status_pages(std::shared_ptr<const content> pages) : content_(std::move(pages)) {}

  std::shared_ptr<const content> content_;
};

}  // namespace troupe
