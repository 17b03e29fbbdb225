#include "actors/entities/replica/set_aside_table.h"

#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

size_t memory_of(const set_aside_table::call& c) {
  constexpr size_t overhead = 256;  // beyond that of a timer
  return overhead + c.between.first.key.size() + c.between.second.key.size() + c.next.error.size();
}

}  // namespace

void set_aside_table::add(uint64_t agenda_id, call c) {
  index(agenda_id, calls_[agenda_id] = std::move(c));
}

void set_aside_table::index_all() {
  for (const auto& [agenda_id, c] : calls_) index(agenda_id, c);
}

void set_aside_table::index(uint64_t agenda_id, const call& c) {
  auto& queue = queues_[c.between];
  if (!queue.empty()) by_time_.erase(first_of(queue));
  queue.insert(agenda_id);
  by_time_.insert(first_of(queue));
  if (!c.next.error.empty()) failing_.insert(agenda_id);
  bytes_ += memory_of(c);
}

set_aside_table::call set_aside_table::take(uint64_t agenda_id) {
  TROUPE_CHECK(all().contains(agenda_id), "a call that is set aside ends once");
  auto c = all().at(agenda_id);
  auto& queue = queues_.at(c.between);
  by_time_.erase(first_of(queue));
  queue.erase(agenda_id);
  if (queue.empty())
    queues_.erase(c.between);
  else
    by_time_.insert(first_of(queue));
  calls_.erase(agenda_id);
  failing_.erase(agenda_id);
  bytes_ -= memory_of(c);
  return c;
}

std::pair<uint64_t, uint64_t> set_aside_table::first_of(const std::set<uint64_t>& queue) const {
  return {all().at(*queue.begin()).next.due, *queue.begin()};
}

}  // namespace troupe::entity_detail
