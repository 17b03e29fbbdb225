// The machine's part of an erasure (server/eraser.h): has the machine remove erased data from its
// own files, and then makes a snapshot, which has none of that data either.
//
// Part of the state_machine actor.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "actors/machine.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/state/digest_maker.h"
#include "actors/protocol/state/snapshot_maker.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class state_cleaner {
 public:
  using self_ptr = state_machine_actor::pointer;

  state_cleaner(self_ptr self, machine& of, snapshot_maker& snapshots, digest_maker& digests,
                std::function<void(const std::string& why)> on_storage_failure)
      : self_(self),
        machine_(of),
        snapshots_(snapshots),
        digests_(digests),
        on_storage_failure_(std::move(on_storage_failure)) {}

  // The entry at this index may have erased or overwritten data.
  void note_change(log_index at) {
    changed_ = at;
    changed_at_ = self_->clock().now();
  }
  // A request that is under way gets `busy`. Precondition: the machine has its state.
  caf::result<made_clean_snapshot> on_request(const make_clean_snapshot& m);
  // The machine must not be called any more.
  void give_up() { fail(raft_errc::busy); }
  void on_tick(const tick& t);

 private:
  void begin();
  absl::StatusOr<bool> call_machine();
  void remove_some();
  void make_snapshot();
  void fail(raft_errc why);

  self_ptr self_;
  machine& machine_;
  snapshot_maker& snapshots_;
  digest_maker& digests_;
  const std::function<void(const std::string& why)> on_storage_failure_;
  log_index changed_;
  instant changed_at_;

  route asker_;
  uint64_t failures_ = 0;  // tells whether the asker is still the same
  duration delay_{0};
  std::optional<log_index> clean_up_to_;  // set when the asker's series of calls has begun
  instant snapshot_at_;
  // The machine has not ended its last series of calls, which may be an earlier asker's.
  bool is_removing_ = false;
  alarm next_;
};

}  // namespace troupe
