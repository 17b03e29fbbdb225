// The other members and how to talk to each of them.
//
// A member is looked for at its address in the membership. One that came back at another address,
// as a container does, says so (whereabouts.h). The first membership of this node's flags
// may name other addresses, too. Candidates ask a member there that they do not reach at the known
// one, and where it answers it is looked for from then on. So several nodes that moved at once can
// elect a leader, which puts their addresses into the membership. A node that repairs its log or
// its state asks at both addresses, since the new one may not get into the membership before the
// repair is done. That ends when the node hears a leader, which keeps the addresses up to date.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/membership.h"
#include "actors/protocol/server/contact.h"
#include "actors/protocol/server/resolver.h"
#include "caf/send.hpp"

namespace troupe {

// Stands in a membership for an address that is not known (whereabouts.h).
inline std::string unknown_address(node_id id) { return "unknown-" + std::to_string(id.value); }

class peer_table {
 public:
  using finder = std::function<peer_actor(node_id, const std::string& address)>;

  peer_table(node_id self, finder find) : self_(self), find_(std::move(find)) {}

  // Takes all members but this node. A peer with the same address keeps its handle.
  void update(const core::membership& members) {
    auto before = std::exchange(peers_, {});
    for (const auto& [id, node] : members.nodes()) {
      if (id == self_) continue;
      peer& p = peers_[id] = std::exchange(before[id], {});
      if (p.known.address == node.address) continue;
      leave(p.known);
      p.known.address = node.address;
      handle(id, p.known);
    }
    for (auto& [id, p] : before) leave(p.known), leave(p.told);
  }

  // Null for a node that is no other member, or that the resolver does not know yet.
  peer_actor find(node_id id) const {
    const auto it = peers_.find(id);
    return it == peers_.end() ? peer_actor{} : handle(id, it->second.known);
  }

  std::map<node_id, peer_actor> all() const {
    std::map<node_id, peer_actor> handles;
    for (const auto& [id, peer] : peers_) handles.emplace(id, handle(id, peer.known));
    return handles;
  }

  // -- members at other addresses ---------------------------------------------------------------

  // Somebody says that `id` is at this address.
  void hear(node_id id, const std::string& address) {
    const auto it = peers_.find(id);
    if (it == peers_.end() || address.empty() || address == it->second.told.address) return;
    leave(it->second.told);
    it->second.told.address = address;
  }
  // The handle to `id` at the address that was heard last; null when that is the known one.
  peer_actor elsewhere(node_id id) const {
    const auto it = peers_.find(id);
    if (it == peers_.end()) return {};
    const auto& [known, told] = it->second;
    return told.address.empty() || told.address == known.address ? peer_actor{} : handle(id, told);
  }
  // Both addresses of each member. The known ones are at the end, where a search begins.
  std::vector<contact> contacts(const core::membership& members) const {
    std::vector<contact> found;
    for (const auto& [id, at_known] : all()) {
      const auto incarnation = members.incarnation_of(id);
      found.push_back({id, at_known, incarnation});
      if (const auto other = elsewhere(id))
        found.insert(found.begin(), {id, other, incarnation, /*is_elsewhere=*/true});
    }
    return found;
  }
  // `id` answered over this handle.
  void on_answer(node_id id, const peer_actor& over) {
    const auto it = peers_.find(id);
    if (it == peers_.end() || it->second.told.handle != over) return;
    leave(it->second.known);
    it->second.known = std::exchange(it->second.told, {});
  }
  // There is a leader, so nobody need be looked for elsewhere.
  void rest() {
    for (auto& [id, peer] : peers_) leave(peer.told);
  }
  // These members, each with the address at which it is looked for.
  core::membership located(const core::membership& members) const {
    auto nodes = members.nodes();
    for (const auto& [id, peer] : peers_)
      if (const auto node = nodes.find(id); node != nodes.end())
        node->second.address = peer.known.address;
    return members.with_nodes(std::move(nodes));
  }

 private:
  struct place {
    std::string address;
    mutable peer_actor handle;
  };
  struct peer {
    place known, told;
  };

  // The resolver may know the peer later, as a server in this process that is not there yet.
  const peer_actor& handle(node_id id, const place& p) const {
    if (!p.handle) p.handle = find_(id, p.address);
    return p.handle;
  }

  // An exit without a reason tells a peer_link that it is needed no more. Others ignore it: the
  // handle may be a server in this process.
  static void leave(place& p) {
    if (p.handle) caf::anon_send_exit(std::exchange(p.handle, {}), caf::exit_reason::normal);
  }

  const node_id self_;
  const finder find_;
  std::map<node_id, peer> peers_;
};

}  // namespace troupe
