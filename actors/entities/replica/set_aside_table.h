// The calls that a shard has taken from their senders without handling them yet, by their ids in
// the agenda, which has their messages. Replicated state.
//
// The calls from one entity to another keep their order, so they form a queue, of which only the
// first is ever due.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "actors/cow_map.h"
#include "actors/entities/program/outcome.h"

namespace troupe::entity_detail {

class set_aside_table {
 public:
  using route = std::pair<entity_id, entity_id>;  // the target, and the sender
  struct call {
    route between;
    uint64_t id = 0;  // that the sender has got
    next_attempt next;
    friend auto inspect(auto& f, call& c) { return f(c.between, c.id, c.next); }
  };

  void add(uint64_t agenda_id, call c);
  call take(uint64_t agenda_id);

  const cow_map<uint64_t, call>& all() const { return calls_; }
  // No queue is empty.
  const std::map<route, std::set<uint64_t>>& queues() const { return queues_; }
  // When the first call of each queue is due, and its id in the agenda.
  const std::set<std::pair<uint64_t, uint64_t>>& by_time() const { return by_time_; }
  // Those that have an error.
  const std::set<uint64_t>& failing() const { return failing_; }
  size_t bytes() const { return bytes_; }

  // Call it after `inspect` has loaded the table.
  void index_all();
  friend auto inspect(auto& f, set_aside_table& t) { return f(t.calls_); }

 private:
  void index(uint64_t agenda_id, const call& c);
  std::pair<uint64_t, uint64_t> first_of(const std::set<uint64_t>& queue) const;

  cow_map<uint64_t, call> calls_;
  // The rest is derived.
  std::map<route, std::set<uint64_t>> queues_;
  std::set<std::pair<uint64_t, uint64_t>> by_time_;
  std::set<uint64_t> failing_;
  size_t bytes_ = 0;
};

}  // namespace troupe::entity_detail
