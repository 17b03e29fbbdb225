// When the log warns of a certificate: daily in its last 30 days, at the moment that it expires,
// and daily after that. Open connections outlive a certificate, so nothing else would show.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "tools/node/access_flags.h"

namespace troupe::tools {

class expiry_warnings {
 public:
  // The line to log now, if any.
  std::optional<std::string> due(const certificate_expiry& expiry, std::chrono::sys_seconds now);

 private:
  // By flag, as of the last warning: the expiry, and the days that were left.
  std::map<std::string, std::pair<std::chrono::sys_seconds, std::chrono::days>> warned_;
};

}  // namespace troupe::tools
