#include "testing/groups/stranger.h"

#include "actors/hosts/host_vitals.h"
#include "caf/send.hpp"
#include "testing/simulator/cluster/host_site.h"
#include "testing/simulator/cluster/virtual_threads.h"

namespace troupe::sim {

stranger::stranger(cluster& all, node_id id)
    : cluster_(all), id_(id), threads_(std::make_shared<virtual_threads>(all.system())) {
  const auto at = all.net().reserve_for_impostor(id);
  const auto files = std::make_shared<storage::memory_env>();
  all.keep_disk(files);
  auto o = all.host_at(id).host_options_at(at);
  o.cluster = {{id, o.address}};
  if (all.chance().chance(0.5)) o.cluster[elsewhere(id)] = "unknown-founder";
  for (const auto* kind : {host_site::kind, host_site::main_kind})
    o.kinds.push_back({kind, [](const std::string&) { return std::make_shared<ledger>(nullptr); }});
  o.management.is_on = true;
  o.simulated_threads = threads_;
  o.storage = storage::open_groups(*files, all.host_at(id).storage_options()).value();
  host_ = start_group_host(all.system(), std::move(o)).value();
  all.net().join_as_impostor(at, host_->server());
  proto::HostRequest order;
  order.set_found(true);
  caf::anon_send(host_->server(), to_admin_request(order, std::chrono::seconds(1)));
}

stranger::~stranger() {
  cluster_.net().leave(id_);
  threads_->kill();
  if (host_) host_->stop();
}

void stranger::check(uint64_t cluster_map_id) const {
  if (!host_) return;
  if (host_vitals::parts_of(*host_).links->identity()->cluster_map_id() == cluster_map_id)
    cluster_.complain("a stranger has taken the id of the cluster");
  for (const auto other : cluster_.ids())
    if (other != id_ && host_->hosts().contains(other))
      cluster_.complain("a stranger knows a host of the cluster");
  for (const auto& name : host_->group_names())
    if (name != system_group) cluster_.complain("a stranger has a replica of " + name);
}

}  // namespace troupe::sim
