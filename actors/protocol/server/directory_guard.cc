#include "actors/protocol/server/directory_guard.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/server/contact.h"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {

// The time goes into `run_` because a program may give each of its starts the same seed. The lowest
// bit is set because a `run` of 0 means that a status does not tell it.
directory_guard::directory_guard(const server_part& base, uint64_t seed)
    : server_part(base), run_((seed + node_.clock(now()).value) << 1 | 1) {}

// -- a copy whose original runs -------------------------------------------------------------------

// A sole member does not look for its original: its copy knows no other node, so it can harm none.
void directory_guard::begin(const peer_table::finder& find) {
  const auto& nodes = members().nodes();
  const auto own = nodes.find(node_.id);
  if (nodes.size() < 2 || own == nodes.end() || voter_.incarnation() == 0) return;
  if (node_.address.empty() || own->second.address == node_.address) return;
  // The membership may lag behind a move of the original.
  const auto last = node_.policy->book ? node_.policy->book->last_own : "";
  old_address_ = last.empty() || last == node_.address ? own->second.address : last;
  original_ = find(node_.id, old_address_);
  if (!original_) return;
  holds_back_ = true;
  held_until_ = now() + 2 * timing().election_timeout_max;
  ask_for_original();
}

bool directory_guard::on_tick(const tick& t, bool leads) {
  if (!again_.on_tick(self_, t)) return false;
  const bool has_leader = leads || voter_.leader(now());
  if (has_leader)
    caf::anon_send_exit(std::exchange(original_, {}), caf::exit_reason::normal);
  else
    ask_for_original();
  return (has_leader || now() >= held_until_) && std::exchange(holds_back_, false);
}

// After a real move, nobody answers at the old address. Two answers do not prove a copy either: one
// with this node's `run`, since the old address may be another name of this process, and one with a
// shorter log, which comes from the directory that this node left behind. That one stops by itself.
void directory_guard::ask_for_original() {
  ask_peer(original_, status_request{}, [this](const status& s) {
    const bool has_same_directory = s.id == node_.id && s.incarnation == voter_.incarnation();
    const bool is_other_process = s.run != run_;
    if (has_same_directory && is_other_process && s.last >= voter_.log().last_index())
      refuse_copy(absl::StrCat("node ", s.id.value, " runs at ", old_address_));
  });
  again_.set(self_,
             now() + (holds_back_ ? timing().heartbeat_interval : timing().election_timeout_max));
}

// -- what other nodes know ------------------------------------------------------------------------

// A leader does not check for a missing entry: the voter's view of the log is out of date while the
// node leads, so a sound directory could be refused.
bool directory_guard::on_addressed(uint64_t cluster, const core::known_directory& known,
                                   bool leads) {
  const auto id = node_.id.value;
  if (!leads && known.outdates(voter_.incarnation(), voter_.acknowledged())) {
    refuse_copy(absl::StrCat("node ", id, " has written entry ", known.acknowledged.index.value,
                             ", which is not here"));
  } else if (missed_growth(known)) {
    refuse_copy(absl::StrCat("it is from before the cluster of node ", id, " had other members"));
  } else if (replaces_founder(cluster, known)) {
    const auto plain = absl::StrCat(
        "To return to that one: `ctl remove ", id,
        "` there, empty this directory, and start with --join. To keep the new cluster instead: "
        "`ctl recover` this directory, and remove the node from the old cluster. If that was done "
        "already: stop the old nodes that missed it, and delete the file REFUSED");
    refuse(absl::StrCat("it was empty and bootstrapped a new cluster, but node ", id,
                        " at this address is the founder of a cluster that still exists. ",
                        node_.policy->advice(node_policy::problem::replaced, plain)));
  }
  return refused_;
}

// The status of a leader also shows which entries the member has acknowledged since its start.
// Lacking one proves a copy only if this node is at another address than the member's: the member
// itself may have lost the entry in a crash, and then gets it again.
bool directory_guard::on_status(const status& other) {
  const auto known = other.members.directory_of(node_.id);
  if (known.incarnation == 0 || known.incarnation != voter_.incarnation()) return false;
  const auto seen = std::ranges::find(other.replication, node_.id, &status::peer::id);
  const auto held =
      seen == other.replication.end() ? log_index() : std::min(seen->matched, other.committed);
  const auto& address = other.members.nodes().at(node_.id).address;
  if (address != node_.address && voter_.acknowledged().index < held)
    refuse_copy(absl::StrCat("node ", node_.id.value, " at ", address, " has written entry ",
                             held.value, ", which is not here"));
  return on_addressed(voter_.cluster(), known, /*leads=*/false);
}

// Whether this directory is a copy from the time when the node was the only member. Such a copy may
// have written entries of its own since, so the end of its log proves nothing. But an entry is
// registered only after a membership of several nodes, so a registered entry that is later than
// this node's membership of one shows that the cluster has grown.
bool directory_guard::missed_growth(const core::known_directory& known) const {
  const auto& nodes = members().nodes();
  return known.incarnation == voter_.incarnation() && nodes.size() == 1 &&
         nodes.contains(node_.id) && !voter_.joined() && !voter_.lacks_entries() &&
         roster_.at().index < known.acknowledged.index;
}

// Whether this node has bootstrapped a new cluster in place of a founder that lost its directory.
// Only a cluster of one that began by itself gives way, and only to a cluster that was founded
// earlier under the same node id and address. Without a time of founding, only the same first
// membership, and so the same cluster id, shows that.
bool directory_guard::replaces_founder(uint64_t cluster, const core::known_directory& known) const {
  const auto& nodes = members().nodes();
  if (known.incarnation == 0 || known.incarnation == voter_.incarnation()) return false;
  if (nodes.size() != 1 || !nodes.contains(node_.id) || voter_.joined()) return false;
  if (known.founded == core::member::moved) return false;
  const auto& own = nodes.at(node_.id);
  const auto alone = core::membership::of_majority({{node_.id, own.address}});
  const bool younger = !voter_.started() || own.founded > known.founded;
  // An earlier group with the same name and members is no rival, so where one may have existed,
  // only the same cluster id counts.
  const bool is_rival =
      cluster == voter_.cluster() || (known.founded && !node_.policy->may_have_predecessor);
  return younger && is_rival &&
         first_batch(alone, node_.policy->identity)->checksum() == voter_.cluster();
}

// -- the end --------------------------------------------------------------------------------------

void directory_guard::refuse_copy(const std::string& proof) {
  const auto plain = absl::StrCat(
      "`ctl recover DATA_DIR HOST:PORT` makes a separate cluster of a copy. To replace the member "
      "instead: `ctl remove ",
      node_.id.value, "`, empty this directory, and start with --join");
  refuse(absl::StrCat("it is a copy, or was rolled back: ", proof, ". ",
                      node_.policy->advice(node_policy::problem::copy, plain)));
}

// `await` keeps the server from handling any other message until the directory is marked and the
// actor quits.
void directory_guard::refuse(const std::string& why) {
  if (std::exchange(refused_, true)) return;
  const auto text = "this data directory is refused for good: " + why;
  TROUPE_EVENT(error) << "node " << node_.id << " exits: " << text;
  const auto end = [this, text](const caf::error&) {
    node_.board->fail(raft_errc::storage_failed, text);
    self_->quit(make_error(raft_errc::storage_failed));
  };
  self_->request(node_.store, caf::infinite, refuse_directory{why})
      .await([end](const done&) { end({}); }, end);
}

}  // namespace troupe
