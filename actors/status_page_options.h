// What a program adds to the status pages of its node or host (status_pages.h).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace troupe {

class exposition;
class tls_settings;

// The functions are called from any thread, and must not block.
struct status_page_options {
  // Adds the program's own metrics to /metrics (prometheus/exposition.h).
  std::function<void(exposition&)> add_metrics = {};
  // Why the program cannot serve its clients although its node could; empty: it can.
  std::function<std::string()> why_unready = {};
  bool group_metrics = true;  // false: a host leaves out the six series of each group
  // Labels of troupe_info: where the state is kept, and which build of the program this is.
  std::string machine = {}, commit = {};
  // For the metric of their expiry, by the prefix of their options, such as "tls".
  std::map<std::string, std::shared_ptr<tls_settings>> certificates = {};
};

}  // namespace troupe
