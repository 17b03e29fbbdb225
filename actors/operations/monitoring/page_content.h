// What a node and a host each provide for their status_pages.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "actors/status_pages.h"

namespace troupe::monitoring {

// Any thread may call its functions, several at a time. Anybody may read what they return, so it
// has no key, state or error text of the program (status/problem_summary.h).
class page_source {
 public:
  virtual ~page_source() = default;

  // Called once in each stall_detector::interval.
  virtual void look_for_stalls() = 0;
  // These two return an empty text if all is well.
  virtual std::string why_unhealthy() = 0;
  virtual std::string why_unready() = 0;
  virtual void add_metrics(exposition& to) = 0;
  // `unready` is the text of /readyz.
  virtual std::string status_as_json(const std::string& unready) = 0;
  // What the status page asks for.
  virtual std::string view_as_json(std::string_view query, const std::string& unready) = 0;
};

struct page_setup {
  node_id id;
  caf::actor server;  // the HTTP server ends with it
  std::shared_ptr<page_source> source;
  std::string_view html;         // of the status page, with an empty style element
  std::set<std::string> probes;  // as in http::server_options
  status_page_options options;
  // Further paths that answer like /readyz. Each function returns an empty text if all is well.
  std::map<std::string, std::function<std::string()>> verdicts = {};
};

absl::StatusOr<std::shared_ptr<const status_pages::content>> make_content(page_setup setup);

}  // namespace troupe::monitoring
