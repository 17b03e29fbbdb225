// Brings a host's catalog up to date with those of the others, when one of them comes or changes.
// So a host that was down, or runs on an old copy of its directory,
// - deletes its replicas of groups that were removed;
// - starts those of groups that were created without it;
// - learns which names are taken (group_admin.h).
//
// Part of the registry actor.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "actors/hosts/host_context.h"
#include "actors/hosts/known_hosts.h"
#include "actors/hosts/replica_set.h"
#include "actors/protocol/messages/alarm.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

using registry_actor =
    caf::typed_actor<replies_to<admin_request>::with<admin_reply>, reacts_to<tick>>;

class catalog_sync {
 public:
  struct options {
    node_id id;
    host_context& host;
    host_links& links;
    replica_set& replicas;
    known_hosts& others;
    std::function<void()> changed;  // called when the replicas or known hosts may have changed
  };

  catalog_sync(registry_actor::pointer self, options o);

  // That host has come, or its catalog has changed. 0: all that are up.
  void on_news(node_id host);
  void on_tick(const tick& t);

 private:
  struct other_host {
    bool wanted = false;     // its catalog may have news, so it must be asked
    bool asking = false;     // a request is in flight
    bool was_asked = false;  // a request has ended, even by a timeout, and left no removal pending
    instant next;            // the earliest time of the next request
  };

  void advance();
  bool has_asked_all_reachable_hosts() const;
  void ask(node_id id);
  absl::Status learn(const proto::HostReply& from);
  absl::Status learn(node_id from, const proto::HostReply::Replica& theirs);
  absl::Status end_if_removed(node_id from, const proto::Group& theirs);
  instant now() const { return self_->clock().now(); }

  registry_actor::pointer self_;
  const options options_;
  const instant all_up_by_;  // hosts that have not answered a pulse by then are down
  std::map<node_id, other_host> hosts_;
  alarm again_;
};

}  // namespace troupe
