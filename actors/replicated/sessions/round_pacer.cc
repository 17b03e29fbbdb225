#include "actors/replicated/sessions/round_pacer.h"

namespace troupe {

bool round_pacer::may_send(size_t front, instant now) {
  if (states_[front] != state::idle) return states_[front] == state::in_round;
  if (waiting_.empty() && is_over(now)) begin_round(now);
  if (!is_busy()) {
    add_to_round(front);
    return true;
  }
  states_[front] = state::waiting;
  waiting_.push_back(front);
  return false;
}

void round_pacer::leave(size_t front) {
  if (std::exchange(states_[front], state::idle) == state::in_round) --in_flight_;
  std::erase(waiting_, front);
}

// A round takes at most three times as long as its fastest shard. Callers that do not return add a
// quarter to it.
void round_pacer::on_answered(size_t front, size_t calls, instant now) {
  if (states_[front] != state::in_round) return;
  leave(front);
  absent_ += calls;
  deadline_ = std::min(deadline_, now + 2 * (now - began_));
  if (in_flight_ == 0) deadline_ = std::min(deadline_, now + (now - began_) / 4);
}

bool round_pacer::on_request(size_t front, instant now) {
  absent_ -= std::min<size_t>(absent_, 1);
  return states_[front] == state::waiting && !is_over(now);
}

std::vector<size_t> round_pacer::advance(instant now) {
  if (waiting_.empty() || !is_over(now)) return {};
  begin_round(now);
  for (const auto front : waiting_) add_to_round(front);
  return std::exchange(waiting_, {});
}

std::optional<instant> round_pacer::take_deadline() {
  if (waiting_.empty() || taken_deadline_ == deadline_) return std::nullopt;
  return taken_deadline_ = deadline_;
}

bool round_pacer::is_over(instant now) const {
  return now >= deadline_ || (in_flight_ == 0 && absent_ == 0);
}

// No later round waits for the bundles that are still in flight.
void round_pacer::begin_round(instant now) {
  std::ranges::replace(states_, state::in_round, state::idle);
  in_flight_ = max_in_flight_ = absent_ = 0;
  began_ = now;
  deadline_ = now + longest_round;
  taken_deadline_ = {};
}

void round_pacer::add_to_round(size_t front) {
  states_[front] = state::in_round;
  max_in_flight_ = std::max(max_in_flight_, ++in_flight_);
}

}  // namespace troupe
