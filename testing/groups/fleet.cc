#include "testing/groups/fleet.h"

#include <algorithm>
#include <sstream>

#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"
#include "testing/faulty_link.h"

namespace troupe::sim {

fleet::fleet(dice& chance, fleet_options options)
    : options_(std::move(options)),
      chance_(chance),
      scheduler_(chance),
      net_(chance, [this](node_id id, group_id group) {
        const auto* r = at(id).find(group);
        return r == nullptr ? nullptr : &r->of().rules;
      }) {
  for (node_id id(1); id.value <= options_.nodes; id = id.next()) {
    ids_.push_back(id);
    hosts_.try_emplace(id, id, *this);
  }
}

// Requests that wait for an answer in a link keep the link alive.
fleet::~fleet() {
  for (auto& [id, h] : hosts_) h.kill();
  for (const auto& client : clients_) caf::anon_send_exit(client, caf::exit_reason::kill);
  scheduler_.drain();
  for (const auto& link : links_) caf::anon_send_exit(link, caf::exit_reason::kill);
  clients_.clear(), links_.clear(), doors_.clear();
  scheduler_.drain();
}

// -- hosts ----------------------------------------------------------------------------------------

peer_actor fleet::link(const endpoint& from, node_id to) {
  links_.emplace_back(system().spawn(faulty_link, &net_, from, to, std::string()));
  new_links_.insert(links_.back().id());
  return links_.back();
}

// Links stand for the network, which goes on while a host is paused.
void fleet::assign_new_actors(node_id owner) {
  for (auto actor = owners_.size(); actor <= system().latest_actor_id(); ++actor) {
    owners_.push_back(new_links_.erase(actor) != 0 ? node_id() : owner);
    if (owners_.back()) at(owner).adopt(actor);
  }
}

// -- groups ---------------------------------------------------------------------------------------

group& fleet::add_group(const std::string& name, const std::set<node_id>& founders) {
  uint64_t generation = 1;
  for (auto& g : groups_)
    if (g.name == name) g.replaced = true, ++generation;
  std::map<node_id, std::string> addresses;
  for (const auto id : founders) addresses[id] = address_of(id);
  return groups_.emplace_back(name, generation, core::membership::of_majority(addresses), options_);
}

group& fleet::find(const std::string& name, uint64_t generation) {
  return *std::ranges::find_if(
      groups_, [&](const group& g) { return g.generation == generation && g.name == name; });
}

replica* fleet::replica_of(const group& g, node_id on) {
  auto* r = on ? at(on).find(g.id) : nullptr;
  return r != nullptr && &r->of() == &g ? r : nullptr;
}

node_id fleet::leader_of(const group& g) {
  leader_id newest;
  for (const auto id : ids_)
    if (const auto* r = replica_of(g, id); r != nullptr && r->current_leader())
      newest = std::max(newest, r->metrics().leader);
  return newest.node;
}

std::string fleet::why_restless(const group& g) {
  const auto leader = leader_of(g);
  if (!leader) return g.name + " has no leader";
  const auto led = replica_of(g, leader)->metrics();
  for (const auto& [id, member] : led.members.nodes()) {
    const auto at_host = [&, id = id](const char* what) {
      return (std::ostringstream() << g.name << " on n" << id << ' ' << what << "; n" << leader
                                   << " leads " << led.members)
          .str();
    };
    const auto* r = replica_of(g, id);
    if (r == nullptr) return at_host("does not run");
    const auto m = r->metrics();
    if (m.leader != led.leader) return at_host("does not know its leader");
    if (m.applied != led.last.index || r->machine().last() != g.truth.last())
      return at_host("is behind");
    if (!m.asleep) return at_host("is awake");
  }
  return "";
}

// -- clients --------------------------------------------------------------------------------------

peer_actor fleet::door(const group& g, node_id to) {
  constexpr node_id clients(100);
  auto& shared = doors_[to];
  if (!shared) shared = link({clients, 0}, to);
  return addressed_to(g.id, shared);
}

// -- running --------------------------------------------------------------------------------------

void fleet::step(instant limit) {
  assign_new_actors({});
  const auto ran = scheduler_.step(limit);
  const auto owner = ran < owners_.size() ? owners_[ran] : node_id();
  assign_new_actors(owner);
  if (owner) at(owner).observe(ran, scheduler_.last_name());
}

void fleet::complain(const std::string& what) {
  if (!failure_.empty()) return;
  failure_ = what;
  TROUPE_EVENT(debug) << "BROKEN: " << what;
}

void fleet::check(const group& g) {
  if (!g.rules.failure().empty()) complain(g.name + ": " + g.rules.failure());
}

}  // namespace troupe::sim
