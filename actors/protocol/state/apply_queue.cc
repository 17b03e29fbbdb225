#include "actors/protocol/state/apply_queue.h"

#include <algorithm>

namespace troupe {

void apply_queue::add(const batch_ptr& b, std::vector<claim> claims, log_index applied,
                      byte_count bound) {
  // A leader that is being deposed may still commit a batch that this node, following the next
  // leader, has applied already. The results are gone, so the claims are dropped.
  if (b->last_index() <= applied) return;
  if (claims.empty() && bytes_ > bound && b->first_index() > applied.next()) return;
  auto [at, added] = waiting_.try_emplace(b->first_index(), item{b, {}});
  if (added) bytes_ += b->size().value;
  if (!claims.empty()) at->second.claims = std::move(claims);
}

std::optional<apply_queue::item> apply_queue::take_next(log_index applied, log_index committed) {
  while (!waiting_.empty() && waiting_.begin()->second.what->last_index() <= applied) take_first();
  if (waiting_.empty() || waiting_.begin()->first != applied.next()) return std::nullopt;
  if (waiting_.begin()->second.what->last_index() > committed) return std::nullopt;
  return take_first();
}

bool apply_queue::asks_for_digest() const {
  return std::ranges::any_of(waiting_,
                             [](const auto& w) { return troupe::asks_for_digest(*w.second.what); });
}

apply_queue::item apply_queue::take_first() {
  auto first = std::move(waiting_.extract(waiting_.begin()).mapped());
  bytes_ = bytes_ - first.what->size().value;
  return first;
}

}  // namespace troupe
