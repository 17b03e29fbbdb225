#include "actors/protocol/state/query_queue.h"

#include <algorithm>

namespace troupe {
namespace {

constexpr byte_count query_bound = MiB(64);

}  // namespace

bool query_queue::has_space_for(const query& q) const {
  return waiting_.empty() || bytes_ + q.cost() <= query_bound.value;
}

void query_queue::add(query q) {
  bytes_ += q.cost();
  next_expiry_ = std::min(next_expiry_, q.until);
  const auto index = q.index;
  waiting_.emplace(index, std::move(q));
}

query query_queue::take() {
  auto first = std::move(waiting_.extract(waiting_.begin()).mapped());
  bytes_ -= first.cost();
  return first;
}

void query_queue::on_answered(const query& q, instant began, instant now) {
  constexpr std::chrono::seconds slow(1);
  if (now - began < slow || !q.id) return;
  slow_id_ = q.id;
  slow_until_ = now + slow;
}

std::vector<query> query_queue::take_expired(instant now) {
  std::vector<query> expired;
  next_expiry_ = instant::max();
  for (auto it = waiting_.begin(); it != waiting_.end();) {
    query& q = it->second;
    if (now < q.until) {
      next_expiry_ = std::min(next_expiry_, q.until);
      ++it;
      continue;
    }
    bytes_ -= q.cost();
    expired.push_back(std::move(q));
    it = waiting_.erase(it);
  }
  return expired;
}

}  // namespace troupe
