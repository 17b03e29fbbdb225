// The registry actor: carries out the orders to start, stop and list replicas, one at a time. It is
// the root of its host, which ends with it.
#pragma once

#include <memory>

#include "actors/hosts/catalog_sync.h"
#include "actors/hosts/host_context.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/name_reservations.h"
#include "actors/hosts/replica_judge.h"
#include "actors/hosts/replica_restarts.h"
#include "actors/protocol/messages/as_actor.h"

namespace troupe {

class registry {
 public:
  static constexpr const char* actor_name = "registry";
  using handle = registry_actor;
  struct options {
    node_id id;
    std::shared_ptr<replica_set> replicas;
    std::shared_ptr<host_links> links;
    std::shared_ptr<host_context> host;
    journal_actor journal;
    known_hosts others;
    std::string zone;
    std::shared_ptr<last_announcement> announcement;  // null unless the host is managed
    std::shared_ptr<monitoring::replica_judge> judge;
    std::function<absl::Status()> found_cluster;  // for `ctl init`
  };

  registry(handle::pointer self, options o);
  ~registry();
  handle::behavior_type behavior();

 private:
  caf::result<admin_reply> answer(const admin_request& m);
  caf::result<admin_reply> record_wish(const proto::ClusterMap::Group& wish, duration timeout);
  absl::Status carry_out(const proto::HostRequest& request, proto::HostReply& reply);
  absl::Status start(proto::HostRequest request);
  absl::Status reserve(const proto::Group& group);
  absl::Status take(const proto::Announcement& announcement);
  void describe_host(proto::HostReply& reply) const;
  void describe_for_planner(proto::HostReply& reply) const;
  void describe_programs(proto::HostReply& reply) const;
  void list(const std::string& name, proto::HostReply& reply) const;
  void list_catalog(proto::HostReply& reply) const;
  void look_for_stalls();
  void on_changed();
  void on_journal_failed(const caf::error& why);

  handle::pointer self_;
  options options_;
  catalog_sync sync_;
  replica_restarts restarts_;
  name_reservations reservations_;
  alarm stall_check_;
};

}  // namespace troupe
