#include "actors/hosts/host_links.h"

#include "actors/hosts/routing.h"
#include "caf/send.hpp"

namespace troupe {

host_links::link::link(node_id host, std::string at, peer_actor to,
                       std::shared_ptr<const cluster_identity> identity)
    : id(host), address(std::move(at)), connection(std::move(to)), cluster(std::move(identity)) {}

// As in peer_table::leave.
host_links::link::~link() { caf::anon_send_exit(connection, caf::exit_reason::normal); }

peer_actor host_links::link::for_group(group_id group, std::shared_ptr<void> keep) const {
  return addressed_to(group, connection, std::move(keep), cluster);
}

host_links::host_links(node_id id, std::string address, server_actor own, resolver resolve,
                       host_addresses cluster, std::shared_ptr<cluster_identity> identity)
    : id_(id),
      address_(std::move(address)),
      own_(std::move(own)),
      identity_(std::move(identity)),
      cluster_(std::move(cluster)),
      resolve_(std::move(resolve)) {}

host_links::link_ptr host_links::to(node_id id, const std::string& address) {
  return open(id, id == id_ ? address_ : address);
}

host_links::link_ptr host_links::open(node_id id, std::string address) {
  const std::lock_guard lock(mutex_);
  if (address == unknown_address(id)) address = answering_.contains(id) ? answering_[id] : "";
  if (!resolve_ || address.empty()) return nullptr;
  auto& known = links_[{id, address}];
  auto made = known.lock();
  if (!made) {
    auto actor = id == id_ && address == address_ ? peer_actor(own_) : resolve_(own_, id, address);
    if (!actor) return nullptr;
    known = made = std::make_shared<link>(id, address, std::move(actor), identity_);
  }
  if (cluster_.contains(id) && cluster_.at(id) == address && !forgotten_.contains(id))
    of_cluster_[id] = made;
  return made;
}

peer_actor host_links::to(node_id id, const std::string& address, group_id group) {
  const auto shared = open(id, address);
  return shared ? shared->for_group(group, shared) : peer_actor();
}

std::vector<host_links::link_ptr> host_links::all() {
  for (const auto& [id, address] : cluster()) to(id, address);
  std::vector<link_ptr> links;
  const std::lock_guard lock(mutex_);
  std::erase_if(links_, [](const auto& entry) { return entry.second.expired(); });
  for (const auto& [key, known] : links_)
    if (auto found = known.lock(); found && found->id != id_) links.push_back(std::move(found));
  return links;
}

host_addresses host_links::addresses() {
  auto known = cluster();
  for (const auto& other : all()) known.emplace(other->id, other->address);
  const std::lock_guard lock(mutex_);
  for (auto& [id, address] : known)
    if (answering_.contains(id)) address = answering_[id];
  for (const auto id : forgotten_) known.erase(id);
  known[id_] = address_;
  return known;
}

host_addresses host_links::cluster() {
  const std::lock_guard lock(mutex_);
  auto hosts = cluster_;
  for (const auto id : forgotten_) hosts.erase(id);
  return hosts;
}

void host_links::on_answer(node_id id, const std::string& address) {
  const std::lock_guard lock(mutex_);
  answering_[id] = address;
}

void host_links::set_forgotten(std::set<node_id> ids) {
  const std::lock_guard lock(mutex_);
  forgotten_ = std::move(ids);
  forgotten_.erase(id_);
  for (const auto id : forgotten_) of_cluster_.erase(id);
}

void host_links::set_cluster(host_addresses cluster) {
  const std::lock_guard lock(mutex_);
  cluster_ = std::move(cluster);
  std::erase_if(of_cluster_, [this](const auto& kept) { return !cluster_.contains(kept.first); });
}

void host_links::close() {
  const std::lock_guard lock(mutex_);
  resolve_ = nullptr;
  links_.clear();
  of_cluster_.clear();
}

std::vector<peer_actor> servers_of_group(const server_actor& own,
                                         const std::shared_ptr<host_links>& links,
                                         const std::string& group) {
  const auto id = id_of_group(group);
  std::vector servers{addressed_to(id, own)};
  for (const auto& link : links->all()) servers.push_back(link->for_group(id));
  return servers;
}

}  // namespace troupe
