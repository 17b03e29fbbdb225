// Starts, cancels and ends the steps of one run. It may outlive a handler, as its run_store does.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/replica/entity_write.h"
#include "actors/entities/workflows/run_store.h"
#include "actors/entities/workflows/step_request.h"

namespace troupe::entity_detail {

class run_steps {
 public:
  explicit run_steps(entity_write& write);
  // Call it before all else in each further handler.
  void attach(entity_write& write);

  // This one is valid between handlers too.
  const entity_id& self() const { return self_; }
  run_store& store() { return store_; }
  entity_write& write() { return *write_; }
  const journal_step& at(size_t position) const { return store_.steps()[position]; }
  size_t size() const { return store_.steps().size(); }

  // -- how much one handler does --

  // A handler that has done its share leaves the rest to later ones, so that a wide run neither
  // holds up its shard nor reaches the limits of a write.
  bool has_done_share() const;
  void count_work(size_t bytes);
  // Whether the run's own calls or tasks fill the queue that this request needs.
  bool fills_queue_of(const step_request& request) const;
  void resume_after(timer_delay delay);
  void cancel_resume_timer();

  // -- steps; the others need load() --

  void load();
  void clear();
  // Nullopt for the effect of an earlier run of this key, or of one before a restart.
  std::optional<size_t> find_open(uint64_t effect) const;
  std::vector<size_t> open_steps_of_child(const entity_id& child) const;

  // Begins the call, task or timer of a step that is in the journal.
  void start(size_t position, const step_request& request);
  // A call cannot be cancelled. A task or child ends later, by its response.
  void cancel(size_t position);
  // Tells a child that is still open that it is detached, before a restart forgets that.
  void release_child(size_t position);
  void cancel_timers();
  void on_answer(size_t position, const step_answer& answer);
  void on_timer(size_t position);
  // Ends a `receive` at this event: with the oldest message of its type, or by its timeout.
  void end_receive(size_t position, uint64_t event);

  // -- a retry of the run --

  void keep_first(size_t count);
  // Whether the step has failed, has timed out, or is a timer that the end of the run has
  // cancelled.
  bool may_repeat(size_t position) const;
  // It then needs start().
  void reopen(size_t position);

  // -- an undo step that fails --

  void on_failed_attempt(uint64_t task);
  // These two return whether the function has something to do.
  bool end_pause_of_undo();
  bool give_up_undo(uint64_t dropped_timer);
  // Empty unless the last step undoes another, and keeps failing.
  std::string failure_of_undo() const;

 private:
  std::string obstacle_of(const journal_step& step, const step_request& request) const;
  void prepare_child(const entity_id& child, bool is_repeated);
  void index_again();
  void set_effect(size_t position, uint64_t effect);
  void end(size_t position, uint64_t event);
  void set_answer(size_t position, journal_value value);
  bool has_timer(uint64_t id) const;
  void raise_alarm(size_t position, std::string error);
  void retry_undo_step(size_t position, std::string error);
  std::optional<size_t> failing_undo_step() const;

  const entity_id self_;
  run_store store_;
  journal& head_ = store_.head();
  entity_write* write_ = nullptr;
  size_t work_ = 0;  // of this handler, in bytes
  bool is_loaded_ = false;
  // The positions of the open steps.
  std::map<uint64_t, size_t> by_effect_;
  std::set<std::pair<entity_id, size_t>> by_child_;
  std::set<entity_id> renewed_children_;
};

}  // namespace troupe::entity_detail
