#include "actors/replicated/sessions/request_intake.h"

#include <utility>

namespace troupe {

request_intake::pushed request_intake::push(encoded_request& request, frames_view items,
                                            const std::optional<shared_rounds>& rounds) {
  const std::lock_guard lock(mutex_);
  if (is_closed_) return pushed::closed;
  // A request that is too large by itself gets to the front, which says so.
  if (bytes() >= max_waiting_bytes) return pushed::full;
  // Under the mutex, or the round could take the others and leave this request without a wake-up.
  const bool awaits_round = rounds && rounds->on_request(request.arrived);
  has_read_ |= request.kind->is_read;
  waiting_.items.add_all(items);
  waiting_.requests.push_back(std::move(request));
  if (!is_asleep_ || !is_due(awaits_round)) return pushed::waits;
  is_asleep_ = false;
  return pushed::wakes_front;
}

request_intake::load request_intake::take() {
  const std::lock_guard lock(mutex_);
  has_read_ = is_asleep_ = false;
  return std::exchange(waiting_, {});
}

bool request_intake::sleep(bundle_pacer::awaited what) {
  const std::lock_guard lock(mutex_);
  awaited_ = what;
  is_asleep_ = !is_due(/*awaits_round=*/false);
  return is_asleep_;
}

void request_intake::close() {
  const std::lock_guard lock(mutex_);
  is_closed_ = true;
}

size_t request_intake::bytes() const {
  return waiting_.items.bytes().size() + waiting_.requests.size() * sizeof(encoded_request);
}

// A read wakes the front at once, and so do enough writes for a bundle of their own.
bool request_intake::is_due(bool awaits_round) const {
  const auto& all = waiting_.requests;
  if (all.empty()) return false;
  if (has_read_ || all.size() >= bundle_pacer::many_calls || bytes() >= bundle_pacer::many_bytes)
    return true;
  return !awaits_round && (all.size() >= awaited_.calls || all.back().arrived >= awaited_.until);
}

}  // namespace troupe
