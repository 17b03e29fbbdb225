// The attempts of one type of task at a host, on their way through its worker:
//
//   offered ──a turn──► claimed ──the log has it──► ready ──► running ──its time is over──► overdue
//
// It has no actor, clock or I/O.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "actors/entities/tasks/task_attempt.h"
#include "caf/message_id.hpp"

namespace troupe::entity_detail {

class attempt_queue {
 public:
  struct run {
    attempt_ptr attempt;
    instant began;
    instant counts_from;                          // for its timeout
    std::optional<caf::message_id> request = {};  // to an actor
  };
  // By their numbers, which rise in the order in which they began.
  using runs = std::map<uint64_t, run>;

  // Which attempts may have a turn.
  enum class admitted : uint8_t { none, ordinary, ordinary_or_suspect, one_alone };

  // -- before the worker has it --

  void offer(attempt_ptr a);
  // The attempt whose courier is to log it, or null. The worker could begin `free` attempts at
  // once, and is occupied by `busy` ones.
  attempt_ptr give_turn(size_t free, size_t busy, admitted which, instant now);
  // An attempt that the log has already is ready at once, if the worker has room for it. Returns
  // whether it is.
  bool add_logged(attempt_ptr a, size_t free, size_t busy, admitted which, instant now);
  // Does nothing unless it is claimed.
  void make_ready(const attempt_ptr& a);
  bool has_ready() const { return !ready_.empty(); }
  bool has_waiting() const {
    return !offered_.empty() || !suspects_.empty() || !alone_.empty() || has_ready();
  }
  bool has_one_to_run_alone() const { return !alone_.empty(); }
  // An attempt is active from its turn until its end.
  bool has_active() const { return !claimed_.empty() || !ready_.empty() || !running_.empty(); }
  // Null if none is active.
  attempt_ptr active_suspect() const;
  std::vector<attempt_ptr> take_waiting();
  // An attempt that runs becomes overdue.
  std::optional<run> withdraw(const attempt_ptr& a);

  // -- at the worker --

  // The next ready attempt, if it is to stop before it has begun.
  attempt_ptr take_stopped();
  // There must be a ready attempt.
  runs::value_type& begin(instant now);
  // Returns the run if its time was not over. If `may_queue`, the later runs may have waited for
  // this one, so their time begins anew.
  std::optional<run> on_answer(uint64_t number, bool may_queue, instant now);
  // The oldest run becomes overdue, if its time counts from `limit` or earlier.
  std::optional<run> expire(instant limit);
  // The runs so far do not occupy the next worker.
  void on_new_worker();

  const runs& running() const { return running_; }
  const runs& overdue() const { return overdue_; }
  // The runs that the present worker has not answered.
  size_t unanswered() const { return unanswered_; }
  instant last_begin() const { return last_begin_; }

 private:
  size_t turns_ahead(size_t busy, instant now);
  run take_running(runs::iterator at);

  std::deque<attempt_ptr> offered_, suspects_, alone_, claimed_, ready_;
  std::weak_ptr<const task_attempt> last_suspect_;  // that has had a turn
  runs running_, overdue_;
  uint64_t last_number_ = 0, last_of_earlier_worker_ = 0;
  size_t unanswered_ = 0;
  std::deque<instant> recent_begins_;
  instant last_begin_;
};

}  // namespace troupe::entity_detail
