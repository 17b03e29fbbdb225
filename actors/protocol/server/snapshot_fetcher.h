// The snapshot_fetcher actor: fetches a snapshot when this node's machine has no state. Committed
// entries are the same on all nodes, so any member can send the snapshot, not only the leader.
//
// The fetcher asks one member after the other for its newest snapshot, one piece at a time. A
// member whose snapshot ends too early is asked to make a new one. The fetcher answers, and ends,
// when the sink has kept a snapshot or when no member is left.
#pragma once

#include <vector>

#include "actors/core/pace.h"
#include "actors/core/timing.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"
#include "actors/protocol/server/contact.h"
#include "actors/protocol/server/growing_timeout.h"

namespace troupe {

class snapshot_fetcher {
 public:
  static constexpr const char* actor_name = "snapshot_fetcher";
  using handle = snapshot_fetcher_actor;
  struct options {
    uint64_t cluster = 0;        // the snapshot must be of this cluster
    core::founding_id founding;  // and not of another founding
    log_index least;             // a snapshot that ends before this entry is of no use
    // Nor is one that a greater leader wrote: this node would have to save that leader's vote
    // first.
    leader_id greatest;
    core::timing timing;
    std::vector<contact> members;  // the last is asked first
    snapshot_sink_actor sink;
    byte_count rate;  // bytes per second; 0: as fast as the connection
  };

  snapshot_fetcher(handle::pointer self, options o);
  ~snapshot_fetcher();
  handle::behavior_type behavior();

 private:
  void ask_next_member();
  void ask_how_far();
  void have_one_made();
  void ask_for_piece(uint64_t offset);
  void ask_in_time(uint64_t offset);
  void on_piece(uint64_t offset, const backup_reply& reply);
  void on_no_piece(uint64_t offset, const caf::error& e);
  void keep(uint64_t offset, std::string bytes);
  void on_staged(const staged& s, uint64_t offset);
  void finish(std::optional<storage::snapshot_meta> meta);

  handle::pointer self_;
  options options_;
  caf::typed_response_promise<fetched_snapshot> asked_;
  contact from_;            // the member that is asked now
  snapshot_name snapshot_;  // that the member sends; empty: its newest
  growing_timeout timeout_;
  int tries_ = 0;  // for this piece
  core::pace pace_;
  uint64_t next_ = 0;  // the offset to ask for when the pace allows it
  alarm again_;
};

}  // namespace troupe
