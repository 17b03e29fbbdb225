// How a thread of a host sends the requests of a group_admin.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "actors/core/timing.h"
#include "actors/hosts/group_admin.h"

namespace troupe {

// A new link needs a moment to connect, so the caller keeps it alive for the next attempt.
inline group_admin::caller caller_over(std::shared_ptr<detail::admin_threads> threads,
                                       std::shared_ptr<host_links> links,
                                       const core::timing& timing) {
  return [threads = std::move(threads), links = std::move(links),
          margin = timing.election_timeout_max, held = std::set<host_links::link_ptr>()](
             node_id host, const std::string& address, admin_request request) mutable {
    const auto link = links->to(host, address);
    if (!link) return admin_reply{raft_errc::not_leader, {}, {}, ""};
    held.insert(link);
    const auto timeout = request.patience + margin;
    return threads->ask(link->actor, std::move(request), timeout)
        .value_or(admin_reply{raft_errc::outcome_unknown, {}, {}, "no answer in time"});
  };
}

}  // namespace troupe
