// The snapshot_streamer actor: sends one follower one snapshot (thesis 5.3, 5.4). The replicator
// spawns it when the follower needs purged entries, and ends it.
//
// The streamer reads the file itself, so several streamers can share one, and continues when a
// newer snapshot replaces it. It sends pieces as core::chunk_cursor says. Each answer shows that
// the follower is alive, and each piece that the leader is. A piece that is not answered, or cannot
// be sent, is tried again, at first after a heartbeat.
//
// When the follower cannot use the snapshot, or the file cannot be read, the streamer verifies the
// file and begins again with the newest one. It ends only when the follower has installed a
// snapshot.
#pragma once

#include <memory>

#include "actors/core/backoff.h"
#include "actors/core/chunk_cursor.h"
#include "actors/core/pace.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/context/progress_log.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "caf/typed_event_based_actor.hpp"
#include "storage/snapshots/snapshot_file.h"

namespace troupe {

// Blocks in file I/O: spawn it detached, except over memory.
class snapshot_streamer {
 public:
  static constexpr const char* actor_name = "snapshot_streamer";
  using handle = snapshot_streamer_actor;
  struct options {
    context_ptr node;
    leader_actor leader;
    replicator_actor replicator;
    node_id peer;
    peer_actor link;
    core::session session;
    uint64_t cluster = 0;
    uint64_t incarnation = 0;  // of the peer
    core::founding_id founding = {};
  };

  snapshot_streamer(handle::pointer self, options o);
  ~snapshot_streamer();
  handle::behavior_type behavior();

 private:
  void open();
  void pump();
  void send(const core::chunk_cursor::piece& p);
  bool fill(core::snapshot_request& m, uint64_t length);
  void on_reply(uint64_t ticket, const core::snapshot_reply& reply);
  void on_failure(uint64_t ticket, const std::string& why);
  void back_off(const std::string& why);
  void begin_anew(const std::string& why);
  void show_progress();
  void on_tick(const tick& t);

  const core::timing& timing() const { return options_.node->config.timing; }
  instant now() const { return self_->clock().now(); }

  handle::pointer self_;
  options options_;
  const core::compaction how_;  // rate and compression
  std::shared_ptr<storage::snapshot_reader> from_;
  std::optional<core::chunk_cursor> cursor_;
  bool paused_ = false;  // until the next tick
  core::pace pace_;
  core::backoff backoff_;
  uint64_t furthest_ = 0;  // the most bytes that the follower has had
  std::string told_;       // why it does not go on, as reported last
  progress_log log_;
  span_ptr span_;
  alarm again_;
};

}  // namespace troupe
