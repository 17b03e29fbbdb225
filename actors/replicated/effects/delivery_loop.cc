#include "actors/replicated/effects/delivery_loop.h"

#include <algorithm>
#include <utility>

namespace troupe {

// -- polls ----------------------------------------------------------------------------------------

std::optional<instant> delivery_loop::next_poll() const {
  if (has_immediate_poll_) return std::nullopt;
  if (owes_poll_) return retry_at_;
  if (has_waiting_poll_) return std::nullopt;
  return std::max(pause_until_, retry_at_);
}

std::optional<delivery_loop::poll> delivery_loop::begin_poll(instant now) {
  if (const auto due = next_poll(); !due || now < *due) return std::nullopt;
  if (std::exchange(owes_poll_, false)) {
    has_immediate_poll_ = true;
    return poll{{}, now, deliveries_};
  }
  has_waiting_poll_ = true;
  return poll{polled_.next(), now, deliveries_};
}

void delivery_loop::on_polled(const poll& p, log_index at, instant now) {
  bool& is_under_way = p.min_applied ? has_waiting_poll_ : has_immediate_poll_;
  is_under_way = false;
  // If a delivery has ended during the poll, the poll has left out a destination that is free now.
  // The state at `at` may have items for that destination, so `at` must not count as polled.
  const bool has_delivery_ended = p.deliveries != deliveries_;
  if (!has_delivery_ended) polled_ = std::max(polled_, at);
  if (!idle_since_) idle_since_ = now;
  const auto backoff = std::min((now - *idle_since_) / 100, options_.longest_pause_between_polls);
  pause_until_ = now + std::max(options_.pause_between_polls, backoff);
}

// The pause counts from the beginning of the poll, so none follows a poll that has waited long.
void delivery_loop::on_poll_failed(const poll& p) {
  if (p.min_applied) {
    has_waiting_poll_ = false;
  } else {
    has_immediate_poll_ = false;
    owes_poll_ = true;
  }
  retry_at_ = std::max(retry_at_, p.began + options_.pause_after_failure);
}

// -- deliveries -----------------------------------------------------------------------------------

bool delivery_loop::begin_delivery(const std::string& to) {
  idle_since_.reset();
  auto& d = destinations_[to];
  d.timeout = std::max(d.timeout, options_.min_timeout);
  return !std::exchange(d.is_busy, true);
}

bool delivery_loop::is_busy(const std::string& to) const {
  const auto found = destinations_.find(to);
  return found != destinations_.end() && found->second.is_busy;
}

std::set<std::string> delivery_loop::busy() const {
  std::set<std::string> found;
  for (const auto& [to, d] : destinations_)
    if (d.is_busy) found.insert(to);
  return found;
}

duration delivery_loop::begin_attempt(const std::string& to, instant now) {
  auto& d = destinations_.at(to);
  d.attempt_began = now;
  return d.timeout;
}

void delivery_loop::on_progress(const std::string& to) {
  auto& d = destinations_.at(to);
  d.fails_since.reset();
  d.stalled_by.reset();
}

void delivery_loop::on_acknowledged(const std::string& to) {
  on_progress(to);
  auto& d = destinations_.at(to);
  end_delivery(d);
  d.timeout /= 2;
  if (d.timeout <= options_.min_timeout) destinations_.erase(to);
}

bool delivery_loop::on_failure(const std::string& to, std::string why, instant now) {
  auto& d = destinations_.at(to);
  d.pauses_until = now + options_.pause_after_failure;
  // Only a slow failure lengthens the timeout, since a quick refusal says nothing about speed. Half
  // of the timeout counts as slow, because a server gives up a little before the timeout ends.
  const bool was_slow = d.attempt_began && now > *d.attempt_began + d.timeout / 2;
  if (was_slow) d.timeout = std::min(2 * d.timeout, options_.max_timeout);
  if (!d.fails_since) d.fails_since = now;
  if (now < *d.fails_since + stall_time) return false;
  return !std::exchange(d.stalled_by, std::move(why));
}

std::set<std::string> delivery_loop::failing() const {
  std::set<std::string> found;
  for (const auto& [to, d] : destinations_)
    if (d.fails_since) found.insert(to);
  return found;
}

void delivery_loop::on_idle(const std::string& to) {
  if (is_busy(to))
    on_progress(to);
  else
    destinations_.erase(to);
}

void delivery_loop::end_pauses(instant now) {
  for (auto& [to, d] : destinations_)
    if (d.pauses_until && *d.pauses_until <= now) end_delivery(d);
}

std::optional<instant> delivery_loop::next_end_of_pause() const {
  std::optional<instant> first;
  for (const auto& [to, d] : destinations_)
    if (d.pauses_until && (!first || *d.pauses_until < *first)) first = d.pauses_until;
  return first;
}

void delivery_loop::end_delivery(destination& d) {
  d.is_busy = false;
  d.pauses_until.reset();
  d.attempt_began.reset();
  if (options_.acknowledgements_poll) return;
  ++deliveries_;
  owes_poll_ = true;
}

std::vector<delivery_loop::stall> delivery_loop::stalls() const {
  std::vector<stall> found;
  for (const auto& [to, d] : destinations_)
    if (d.stalled_by) found.push_back({to, *d.stalled_by});
  return found;
}

}  // namespace troupe
