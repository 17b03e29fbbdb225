// What `ctl watch` remembers of its earlier looks at a cluster, which it takes once a second.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/ctl/report/cluster_text.h"

namespace troupe::tools {

class cluster_history {
 public:
  // `when`: the time of day, for people.
  void add(cluster_look now, const std::string& when);
  const cluster_past& past() const { return past_; }

 private:
  std::optional<cluster_look> before_;
  log_index committed_;  // the greatest so far
  cluster_past past_;
};

}  // namespace troupe::tools
