// What the status page shows: every member of the cluster, as far as this node reaches it.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "actors/raft.h"
#include "tools/http/last_lines.h"

namespace troupe::http {

// Thread safe.
class cluster_view {
 public:
  explicit cluster_view(raft node, std::string machine)
      : node_(std::move(node)), machine_(std::move(machine)) {}

  // One JSON object. Members that do not answer soon have no status in it, but when they were last
  // seen, if that is known. However many pages are
  // open, the members are asked twice a second at most.
  std::string as_json();

 private:
  struct sighting {
    instant at;
    bool exact = false;  // or it was earlier
  };

  std::string look();
  void note(const status& s);

  raft node_;
  const std::string machine_;
  const last_lines lines_;
  std::mutex mutex_;  // held while the members are asked
  std::string seen_;
  instant seen_at_;
  std::map<node_id, sighting> last_seen_;
};

}  // namespace troupe::http
