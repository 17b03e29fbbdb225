// The leader actor of this node while the node leads, and the results of its leaderships.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/acceptor.h"
#include "actors/protocol/board/observed.h"
#include "actors/protocol/messages/interfaces.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"

namespace troupe {

class own_leader {
 public:
  explicit own_leader(observed& board) : board_(board) {}

  explicit operator bool() const { return static_cast<bool>(actor_); }
  const leader_actor& actor() const { return actor_; }
  uint64_t leaderships() const { return leaderships_; }

  void begin(leader_actor spawned) {
    TROUPE_CHECK(!actor_, "a node has one leader actor at a time");
    set(std::move(spawned));
    ++leaderships_;
    successor_ = {};
    campaign_again_ = false;
  }
  // The message has no sender: a server to which no handle is left must not become one (route.h).
  void end(raft_errc why) {
    const auto ending = caf::actor_cast<caf::actor>(actor_);
    set({});
    caf::anon_send(ending, caf::exit_msg{ending.address(), make_error(why)});
  }
  // Whether it was the leader that ended, by itself.
  bool ended(const caf::down_msg& m) {
    if (!actor_ || m.source != actor_.address()) return false;
    set({});
    return true;
  }
  // Whether the node campaigns at once when the leader has ended.
  void campaign_again(bool at_once) { campaign_again_ = at_once; }
  bool take_campaign_again() { return std::exchange(campaign_again_, false); }

  // The leader transfers its leadership to `successor`; 0: it does not do so any more.
  void transfer_to(node_id successor) { successor_ = successor; }
  // Whether this candidate is the one that the leader transfers its leadership to.
  bool gives_way_to(const core::vote_request& m, const core::acceptor& voter) const {
    return actor_ && successor_ && m.from == successor_ && m.handed_by == voter.saved() &&
           m.to == voter.id() && m.cluster == voter.cluster();
  }

  // How long the leadership that begins now waits for its first answers, at least. A quorum that
  // commits may need slower disks than the one that elected this node, and they save its vote
  // first. So after a leadership that committed nothing, the next one waits twice as long.
  duration patience(log_index committed, const core::timing& t) {
    const bool in_vain = std::exchange(began_with_, committed) == committed;
    patience_ = in_vain ? std::clamp(2 * patience_, t.lease(), t.slowest_disk) : duration(0);
    return patience_;
  }

  // Leaderships of this node have committed everything up to here.
  log_index committed() const { return committed_; }
  void note_committed(log_index committed) { committed_ = std::max(committed_, committed); }

 private:
  void set(leader_actor actor) {
    actor_ = std::move(actor);
    board_.post_leader(actor_.address());
  }

  observed& board_;
  leader_actor actor_;
  uint64_t leaderships_ = 0;
  node_id successor_;
  bool campaign_again_ = false;
  log_index committed_;
  std::optional<log_index> began_with_;  // what was committed when the last leadership began
  duration patience_{0};
};

}  // namespace troupe
