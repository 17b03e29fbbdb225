// When the machine makes a snapshot, and what the snapshot says about the log.
//
// A snapshot is due when the log has grown as core::compaction says, when somebody asks for one, or
// when the newest one was corrupt. Only one is made at a time. A failure does no harm, and the
// maker tries again.
//
// Part of the state_machine actor.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "actors/core/backoff.h"
#include "actors/core/compaction.h"
#include "actors/machine.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/state/snapshot_build.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe {

class snapshot_maker {
 public:
  using self_ptr = state_machine_actor::pointer;

  // `ready`: whether the machine has its state, and exactly that of the last entry that was noted.
  snapshot_maker(self_ptr self, context_ptr node, machine& of, std::function<bool()> ready,
                 std::function<void()> on_begin);

  // The machine has applied this batch.
  void note(const batch& b);
  void note_apply_time(duration time) { since_.replay += time; }
  // The machine now has the state of this snapshot, which has `size` bytes.
  void begin_behind(const storage::snapshot_meta& snapshot, byte_count size);

  // Of the last batch or snapshot.
  const storage::snapshot_meta& position() const { return now_; }
  log_index newest() const { return newest_; }
  bool busy() const { return build_ != nullptr; }
  void make_if_due();
  // Continues the snapshot that is being made, or checks whether one is due.
  void on_more();
  caf::result<made_snapshot> on_make_snapshot();
  // Calls `next` as soon as no snapshot is being made, and before another one begins. It replaces
  // an earlier function that still waits.
  void when_idle(std::function<void()> next);
  // Makes a snapshot even if the newest ends at the same entry, without what the machine keeps for
  // subscribers of the entries up to `purged`. Precondition: !busy().
  void make_anew(log_index purged, snapshot_build::on_end then);
  // The snapshot that is being made is of no use any more.
  void give_up();

  // There is a snapshot that ends here, so no other one is wanted.
  void on_newest(log_index last);
  // The newest snapshot was quarantined. The machine still has its state, so it makes another one.
  void on_quarantined(log_id snapshot);
  void on_server_news(const server_news& m) { server_ = m; }
  void on_purge_news(const purge_news& m) { purged_ = m.purged; }
  void want_another() { wanted_ = true; }

 private:
  void begin_if_due();
  std::unique_ptr<snapshot_source> begin_source();
  raft_errc begin();
  void make_later();
  void on_end(raft_errc how);
  void answer(raft_errc how);

  self_ptr self_;
  context_ptr node_;
  machine& machine_;
  wrapper_hooks& hooks_;
  std::function<bool()> ready_;
  std::function<void()> on_begin_;
  storage::snapshot_meta now_;  // the metadata of a snapshot that begins now
  server_news server_;
  log_index purged_;
  log_index newest_;
  core::growth since_;   // since the newest snapshot
  core::growth before_;  // up to the snapshot that is being made
  std::shared_ptr<snapshot_build> build_;
  // For the snapshot that is being made, and for the next one because that is too old.
  std::vector<caf::typed_response_promise<made_snapshot>> waiting_, waiting_next_;
  std::function<void()> when_idle_;
  snapshot_build::on_end after_build_;  // of make_anew()
  core::backoff backoff_{std::chrono::seconds(1), std::chrono::seconds(10)};
  instant not_before_{};  // no snapshot begins by itself before
  bool wanted_ = false;   // due, whatever the policy says
};

}  // namespace troupe
