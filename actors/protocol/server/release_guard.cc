#include "actors/protocol/server/release_guard.h"

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/version.h"
#include "proto/trace.h"

namespace troupe {

bool release_guard::may_have_old_members() const {
  return !members().empty() && members().version() < cluster_version::oldest_peer;
}

// A log with only its first membership has no data. A founder that is too old exits by itself.
bool release_guard::holds_back() const {
  return may_have_old_members() && voter_.log().last_index() > log_index(1) &&
         !members().satisfied(core::quorum_kind::read,
                              [this](node_id id) { return recent_.contains(id); });
}

void release_guard::on_membership() {
  if (may_have_old_members()) ask_members();
}

bool release_guard::on_tick(const tick& t) {
  if (!again_.on_tick(self_, t)) return false;
  const bool is_released = has_held_back_ && !holds_back();
  has_held_back_ = false;
  on_membership();
  return is_released;
}

void release_guard::ask_members() {
  again_.set_by(self_, now() + timing().heartbeat_interval);
  if (!holds_back()) return;
  has_held_back_ = true;
  for (const auto& member : peers_.contacts(members()))
    if (member.peer && !recent_.contains(member.id))
      ask_peer(member.peer, status_request{}, [this, member](const status& s) {
        if (member.is_sender_of(s)) on_status(s);
      });
}

void release_guard::on_status(const status& member) {
  if (member.machine.offer.cluster >= cluster_version::oldest_peer) {
    too_old_.erase(member.id);
    recent_.insert(member.id);
    return;
  }
  if (!may_have_old_members() || !too_old_.insert(member.id).second) return;
  const auto why = absl::StrCat("node ", member.id.value, " ", too_old_release);
  if (members().satisfied(core::quorum_kind::read,
                          [this](node_id id) { return !too_old_.contains(id); })) {
    TROUPE_EVENT(warn) << why;
    return;
  }
  TROUPE_EVENT(error) << "node " << node_.id << " exits: " << why;
  node_.board->fail(raft_errc::storage_failed, why);
  self_->quit(make_error(raft_errc::storage_failed));
}

}  // namespace troupe
