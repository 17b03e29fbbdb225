// What the leader of a shard does without a request: it erases entities that have expired, responds
// for cancelled tasks, fires timers, runs the calls that it has set aside, migrates stored
// entities, and purges erased rows. Each evaluation does a small part of it.
#pragma once

#include <set>
#include <utility>

#include "actors/entities/leader/incoming_calls.h"
#include "actors/entities/leader/outcome_maker.h"
#include "actors/entities/leader/row_purge.h"

namespace troupe::entity_detail {

// A timer that must wait, as for a full queue, stays in the agenda, and so do the later ones of its
// entity, which keeps their order. A pass over the due timers remembers how far it has come, so
// that those that wait cost the others nothing. This is the leader's knowledge, and not replicated.
class due_work {
 public:
  // As machine::due.
  log_time due(const shard_store& store) const;
  void run(outcome_maker& maker, incoming_calls& calls);
  void on_evaluated(const outcome_maker& maker);

 private:
  bool has_pass(const shard_store& store) const {
    return !waiting_.empty() && store.content().last_number == valid_at_;
  }
  void migrate_some(outcome_maker& maker, type_hash type, const entity_table& table);
  void fire_timers(outcome_maker& maker);
  void fire(outcome_maker& maker, uint64_t id, const addressed_message& m);

  std::set<entity_id> waiting_;
  std::pair<uint64_t, uint64_t> reached_;  // as in timer_table::by_time
  log_time next_pass_;
  uint64_t valid_at_ = 0;
  log_time next_migration_, next_cancelled_;
  row_purge purge_;
};

}  // namespace troupe::entity_detail
