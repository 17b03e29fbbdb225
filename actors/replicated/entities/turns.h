// Shares the time of a shard's leader between the sources of its work. An evaluation starts
// handlers for one time slice, and then commits what it has. The source that has used up the slice
// sits out the following evaluations, so that it cannot starve those that come after it.
//
// This is the leader's knowledge, and not replicated.
#pragma once

#include <deque>
#include <optional>
#include <string_view>

#include "actors/protocol/recorder/machine_activity.h"

namespace troupe::entity_detail {

class turns {
 public:
  enum class source : uint8_t {
    timers,
    migration,
    set_aside_calls,
    task_results,
    import,
    requests,   // for one key
    calls,      // of one shard
    responses,  // of one shard
  };

  void begin_evaluation();
  // Whether this source may run a handler now. If not, it must offer its work again later.
  bool take(source kind, std::string_view name = {});

 private:
  // With more sources than this that have backlogs, the first ones drain first.
  static constexpr size_t max_sitting_out = 4;

  machine_activity::time_slice slice_;
  std::optional<size_t> last_;  // a hash of the source that has had the last turn
  bool is_cut_short_ = false;   // the slice has ended before the work
  std::deque<size_t> sitting_out_;
};

}  // namespace troupe::entity_detail
