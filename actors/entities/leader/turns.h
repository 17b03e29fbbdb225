// Shares the time of a shard's leader between the sources of its work.
//
// An evaluation starts handlers for one time slice, and then commits what it has. A source that
// uses up the slice while work waits has a backlog. From then on it shares a second slice with the
// other such sources, in cycles. So backlogs delay quick work by one slice, however many there are.
//
// This is the leader's knowledge, and not replicated.
#pragma once

#include <set>
#include <string_view>

#include "proto/ids.h"

namespace troupe::entity_detail {

class turns {
 public:
  enum class source : uint8_t {
    timers,
    migration,
    set_aside_calls,
    task_results,
    cancelled_tasks,
    import,
    requests,   // for one key
    calls,      // of one shard
    responses,  // of one shard
    erased_rows,
    expiry,
    bulk_change,
  };

  void begin_evaluation();
  // Whether this source may run a handler now. If not, it must offer its work again later.
  bool take(source kind, std::string_view name = {});

 private:
  struct slice {
    duration used{};
    size_t last = 0;            // the source that has had the last turn
    bool is_cut_short = false;  // it has ended before its work
  };

  slice of_backlogs_, of_others_;
  slice* running_ = nullptr;  // that of the last turn, which began at `since_`
  instant since_;
  // These have hashes of sources.
  std::set<size_t> backlogs_;
  std::set<size_t> served_;   // the backlogs that have used up a slice in this cycle
  std::set<size_t> waiting_;  // those that were cut off, and have had no turn since
  size_t waits_ = 0;          // evaluations in a row that had time for them
};

}  // namespace troupe::entity_detail
