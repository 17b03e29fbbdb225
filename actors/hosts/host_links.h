// The links of a host to other hosts: one to each, for all groups. Thread safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/hosts/cluster_identity.h"
#include "actors/protocol/server/peer_table.h"

namespace troupe {

class host_links {
 public:
  // It is closed when nobody holds it any more.
  struct link {
    link(node_id host, std::string at, peer_actor to,
         std::shared_ptr<const cluster_identity> identity);
    ~link();
    link(const link&) = delete;
    link& operator=(const link&) = delete;

    // A handle that names `cluster` in each request, and `group` unless that is 0. It holds `keep`.
    peer_actor for_group(group_id group, std::shared_ptr<void> keep = {}) const;

    const node_id id;
    const std::string address;
    // Unlike `actor`, this handle does not name the cluster in a request. Pulses use it, because a
    // host of another cluster must answer them too, and would refuse a request that names this one.
    const peer_actor connection;
    const std::shared_ptr<const cluster_identity> cluster;  // this host's
    const peer_actor actor = for_group({});
  };
  using link_ptr = std::shared_ptr<link>;

  // `own`: the router of this host. `cluster`: the hosts that are known without any group.
  host_links(node_id id, std::string address, server_actor own, resolver resolve,
             host_addresses cluster, std::shared_ptr<cluster_identity> identity);

  // Null if the resolver does not know the host yet. unknown_address(id) stands for the address
  // at which it has answered last.
  link_ptr to(node_id id, const std::string& address);
  // The same for the requests of one group. Here this host's own id with another address leads to
  // that address, so that a copy of a host can reach its original (directory_guard.h).
  peer_actor to(node_id id, const std::string& address, group_id group);
  // To all other hosts that are known.
  std::vector<link_ptr> all();
  // The addresses of all known hosts, including this one. addresses() and cluster() leave out
  // forgotten hosts.
  host_addresses addresses();
  host_addresses cluster();

  void on_answer(node_id id, const std::string& address);
  void set_forgotten(std::set<node_id> ids);
  void set_cluster(host_addresses cluster);

  const std::shared_ptr<cluster_identity>& identity() const { return identity_; }

  // Makes no further links.
  void close();

 private:
  link_ptr open(node_id id, std::string address);

  const node_id id_;
  const std::string address_;
  const server_actor own_;
  const std::shared_ptr<cluster_identity> identity_;
  std::mutex mutex_;
  host_addresses cluster_;
  resolver resolve_;
  std::map<std::pair<node_id, std::string>, std::weak_ptr<link>> links_;
  std::map<node_id, link_ptr> of_cluster_;  // keeps the links to the hosts of `cluster_` open
  host_addresses answering_;                // where each host has last answered a pulse
  std::set<node_id> forgotten_;
};

// The group's replica on each host, that of `own` first. They do not keep the links open, so a
// handle makes nobody dial a host that is gone.
std::vector<peer_actor> servers_of_group(const server_actor& own,
                                         const std::shared_ptr<host_links>& links,
                                         const std::string& group);

}  // namespace troupe
