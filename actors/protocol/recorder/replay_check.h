// Records the results of each batch, and compares those of a replay with the recorded ones. Both a
// node and `check-against` use it.
#pragma once

#include <string>
#include <vector>

#include "actors/node_config.h"
#include "actors/protocol/recorder/machine_activity.h"

namespace troupe {

class replay_check {
 public:
  // `activity` and `config` outlive it.
  replay_check(recorder in, std::vector<core::result_mark> expected, machine_activity& activity,
               const node_config& config);

  struct difference {
    std::string text;  // with what to do
    bool is_accepted = false;
  };
  // As in core::result_history. Of the accepted differences, only the first is returned.
  std::optional<difference> add(const log_tail& end, uint64_t checksum);
  void jump_to(const log_tail& end);
  void mark_snapshot(log_index newest) { history().mark_snapshot(newest); }
  bool is_replaying() const { return history_.is_replaying(); }

  // Call it at the start, with the end of what the machine has on its own disk. Empty unless that
  // includes entries of a replay that was refused.
  std::string why_tainted(log_index stored);

  // The marks after that entry, and the last few before it, of which another member may have one.
  std::vector<core::result_mark> marks_after(log_index index) const;

 private:
  core::result_history& history() {
    recorder_.access();
    return history_;
  }
  difference describe(const core::entry_range& entries) const;

  const recorder recorder_;
  core::result_history history_;
  machine_activity& activity_;
  const node_config& config_;
  log_index start_;  // of the replay
  bool has_accepted_ = false;
};

}  // namespace troupe
