// Removes erased and overwritten data from all files of this node, within compaction::erase_within
// or on an order. Each node does that by itself, also in a group that sleeps. An erasure has these
// steps:
//
// 1. The machine cleans its own files, and makes a snapshot, unless its state has not changed since
//    the last erasure (state/state_cleaner.h).
// 2. The log is purged up to the entry at which step 1 began. Followers have had time to get it.
// 3. The log store removes the bytes of purged entries, also from the host's journal.
// 4. The snapshot sink removes what is left of older snapshots, and notes the erasure on the disk.
//
// Part of the server actor.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/log_compactor.h"

namespace troupe {

class eraser {
 public:
  eraser(server_actor::pointer self, const node_context& node, log_compactor& log,
         state_machine_actor machine, uint64_t seed);

  // The first news has the note of an earlier process.
  void on_snapshot_news(const snapshot_news& m);
  // Also when the policy has changed.
  void schedule();
  caf::result<admin_reply> on_order(duration timeout);
  void on_tick(const tick& t);

 private:
  struct order {
    route to;
    instant deadline;
  };
  struct erasure {
    uint64_t number = 0;
    bool is_ordered = false;
    log_time began;
    std::vector<order> orders = {};
    made_clean_snapshot made = {};
    instant purge_by = {};  // whatever the followers lack
  };

  // -- when --
  duration period() const;
  duration part_of(duration whole) const;
  duration time_since_note() const;
  void on_due();
  void warn_of_delay();
  void take(order o);
  void answer_overdue_orders();

  // -- the steps --
  void begin(bool is_ordered);
  bool do_followers_lack(log_index index) const;
  void purge_when_followers_allow();
  void wipe();
  void end(const admin_reply& result);
  template <class Reply, class Then>
  auto if_current(Then then);

  instant now() const { return self_->clock().now(); }

  server_actor::pointer self_;
  const node_context& node_;
  log_compactor& log_;
  state_machine_actor machine_;
  const uint64_t seed_;
  std::optional<storage::erasure_note> note_;  // none: the sink has not told it yet
  duration retry_pause_{0};                    // 0 unless the last erasure has failed
  uint64_t erasures_ = 0;
  std::optional<erasure> current_;
  std::optional<std::vector<order>> next_;  // orders that came too late for the current one
  std::string last_failure_;
  alarm due_, late_, followers_, overdue_;
};

}  // namespace troupe
