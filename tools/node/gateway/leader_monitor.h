// Follows the members, for the subscribers of a Sentinel. It polls from the first time that
// somebody needs it.
//
// Belongs to the gateway, which passes on its timer.
#pragma once

#include <functional>
#include <map>
#include <string_view>

#include "tools/node/gateway/about_members.h"
#include "tools/node/gateway/sentinel_events.h"

namespace troupe::tools {

using leader_atom = caf::connect_atom;  // for the owner of leader_monitor: call poll()

class leader_monitor {
 public:
  struct listeners {
    std::function<void(port_kind, const sentinel_events::event&)> on_event;
    std::function<void(bool is_replica)> on_role;
  };

  // `members` outlives this object.
  leader_monitor(caf::io::broker* self, about_members& members, listeners tell);

  // Does nothing the second time.
  void start();
  void poll();
  void on_query(std::string_view name);

 private:
  void on_status(const status& own);
  void on_survey(const std::vector<status>& answers);
  void poll_later();

  caf::io::broker* self_;
  about_members& members_;
  const listeners tell_;
  std::map<port_kind, sentinel_events> events_;  // the Sentinels have other addresses at each
  bool started_ = false;
  node_id announced_;  // the leader, once its address is known
  instant surveyed_at_;
};

}  // namespace troupe::tools
