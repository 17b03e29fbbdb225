// The snapshot_sink actor: the only writer of snapshots on its node. It writes those that the
// node's own machine makes, and those that a leader sends or this node fetches from another member.
//
// The sink writes one snapshot at a time. One that a leader sends goes first: a follower that needs
// it is so far behind that its own snapshot is of no use. A snapshot becomes the newest when it is
// complete, durable and verified. A part of a received snapshot stays when the connection breaks or
// the leader is deposed, and is continued when a node sends the same snapshot again.
//
// The sink verifies the newest snapshot, a little at a time, as the log store does with the log. It
// quarantines a corrupt snapshot, and the machine makes another one before it is needed.
//
// An error here does not end the node: the older snapshot and the log are still there. The error is
// reported, and the unfinished snapshot is given up.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/protocol/board/observed.h"
#include "actors/protocol/context/node_policy.h"
#include "actors/protocol/context/progress_log.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe {

// Blocks in file I/O: spawn it detached, except over memory.
class snapshot_sink {
 public:
  static constexpr const char* actor_name = "snapshot_sink";
  using handle = snapshot_sink_actor;
  struct options {
    std::shared_ptr<storage::snapshot_store> store;
    std::shared_ptr<observed> board;
    byte_count scrub;  // bytes that are verified each second; 0: none
    policy_ptr policy = std::make_shared<node_policy>();
  };

  snapshot_sink(handle::pointer self, options o);
  handle::behavior_type behavior();

 private:
  // A snapshot that another node sends.
  struct incoming {
    snapshot_name name;
    std::unique_ptr<storage::snapshot_part> part;
    progress_log log;
  };

  // -- of this node --
  caf::result<done> on_begin(const begin_snapshot& m);
  caf::result<added_to_snapshot> on_add(const add_to_snapshot& m);

  // -- of another node --
  caf::result<staged> on_stage(const stage& m);
  absl::Status begin_to_receive(const snapshot_name& name);
  absl::Status add(const stage& m);
  caf::result<staged> conclude(const stage& m);

  // -- reading --
  caf::result<opened_snapshot> on_open();
  caf::result<backup_reply> on_backup(const backup_request& m);

  // -- corruption --
  done on_quarantine(const quarantine& m);
  void on_diverged(const diverged& m);
  void on_watch(const watch_snapshots& m);
  void on_watch_news();
  void tell_news(log_index usable);
  absl::Status verify_some();
  void on_unreadable(const absl::Status& how);
  void scrub_later();

  // -- erased data --
  caf::result<done> on_note_erasure(const note_erasure& m);
  void save_erasure_if_due();

  log_index newest() const;
  void show(log_index usable);
  absl::Status keep();
  void give_up();
  caf::error fail(const absl::Status& why);
  void free_later(duration pause);
  void on_tick(const tick& t);

  handle::pointer self_;
  std::shared_ptr<storage::snapshot_store> store_;
  std::shared_ptr<observed> board_;
  watch_snapshots watchers_;
  snapshot_news news_;
  caf::actor_addr news_watcher_;
  std::unique_ptr<storage::snapshot_writer> own_;
  core::growth since_;  // as in begin_snapshot
  std::optional<incoming> received_;
  alarm free_again_;  // frees the bytes of removed files
  // Waits until the links of older snapshots are gone.
  std::optional<std::pair<storage::erasure_note, route>> erasure_;

  // The copy that an operator, or another node's fetcher, is reading.
  std::unique_ptr<storage::snapshot_reader> copied_;
  alarm copy_is_over_;

  const byte_count scrub_;
  const policy_ptr policy_;
  alarm scrub_again_;
  std::unique_ptr<storage::snapshot_reader> verified_;  // read as far as it is verified
  std::string unreadable_;                              // why, as reported last
};

}  // namespace troupe
