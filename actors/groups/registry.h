// The registry actor: carries out the orders to start, stop and list replicas, one at a time. It is
// the root of its host, which ends with it.
#pragma once

#include <memory>

#include "actors/groups/replica_set.h"
#include "actors/messages/as_actor.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class registry {
 public:
  static constexpr const char* actor_name = "registry";
  using handle = caf::typed_actor<replies_to<admin_request>::with<admin_reply>>;
  struct options {
    node_id id;
    std::shared_ptr<replica_set> replicas;
    std::shared_ptr<host_links> links;
    coordinator_actor coordinator;
    journal_actor journal;
  };

  registry(handle::pointer self, options o);
  ~registry();
  handle::behavior_type behavior();

 private:
  absl::Status carry_out(const proto::HostRequest& request, proto::HostReply& reply);
  void list(const std::string& name, proto::HostReply& reply) const;

  const options options_;
};

}  // namespace troupe
