#include "actors/protocol/leader/followers.h"

#include "caf/send.hpp"

namespace troupe {

void followers::part(const core::membership& members) {
  std::erase_if(all_, [&](const auto& entry) {
    const auto node = members.nodes().find(entry.first);
    const bool stays =
        node != members.nodes().end() && node->second.address == entry.second.address;
    if (!stays) end(entry.second.actor);
    return !stays;
  });
}

void followers::follow(const core::membership& members, const log_id& members_at, const backlog& b,
                       const std::map<node_id, peer_actor>& peers) {
  for (const auto& [id, node] : members.nodes()) {
    const auto link = peers.find(id);
    if (id == node_->id || all_.contains(id) || link == peers.end()) continue;
    const core::session session{session_.leader, members_at, session_.stream};
    auto actor = self_->spawn<caf::linked>(
        as_actor<replicator>, replicator::options{node_, self_, id, link->second, session, cluster_,
                                                  members.directory_of(id), b.log, news_});
    for (const auto& batch : b.rest) self_->send(actor, troupe::replicate{batch, b.now.committed});
    self_->send(actor, b.now);
    all_.emplace(id, follower{std::move(actor), link->second, session, node.address});
  }
}

// Ends the replicator without ending the leader.
void followers::end(const replicator_actor& actor) {
  self_->unlink_from(actor);
  caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
}

void followers::replicate(const batch_ptr& b, log_index committed, bool may_delay_send) {
  for (auto& [id, f] : all_)
    self_->send(f.actor, troupe::replicate{b, committed, may_delay_send && !f.needed});
}

void followers::on_commit(const core::leadership& protocol) {
  for (auto& [id, f] : all_) f.needed = protocol.durable(id).index >= protocol.committed();
}

peer_actor followers::link(node_id id) const {
  const auto it = all_.find(id);
  return it == all_.end() ? peer_actor{} : it->second.link;
}

bool followers::current(node_id from, const core::session& session) const {
  const auto it = all_.find(from);
  return it != all_.end() && it->second.session == session;
}

std::map<node_id, replicator_actor> followers::actors() const {
  std::map<node_id, replicator_actor> actors;
  for (const auto& [id, f] : all_) actors.emplace(id, f.actor);
  return actors;
}

}  // namespace troupe
