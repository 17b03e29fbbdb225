#include "actors/programs/effects/delivery_loop.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"

namespace troupe {

bool delivery_loop::begin_delivery(const std::string& to) {
  auto& d = destinations_[to];
  d.timeout = std::max(d.timeout, options_.min_timeout);
  return !std::exchange(d.is_busy, true);
}

bool delivery_loop::is_busy(const std::string& to) const {
  const auto found = destinations_.find(to);
  return found != destinations_.end() && found->second.is_busy;
}

bool delivery_loop::is_delivering(const std::string& to) const {
  return is_busy(to) && !destinations_.at(to).pauses_until;
}

std::set<std::string> delivery_loop::busy() const {
  std::set<std::string> found;
  for (const auto& [to, d] : destinations_)
    if (d.is_busy) found.insert(to);
  return found;
}

duration delivery_loop::begin_attempt(const std::string& to, instant now) {
  TROUPE_CHECK(is_delivering(to), "an attempt belongs to a delivery");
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
  TROUPE_CHECK(is_delivering(to), "each delivery ends once");
  on_progress(to);
  auto& d = destinations_.at(to);
  d.end_delivery();
  d.timeout /= 2;
  if (d.timeout <= options_.min_timeout) destinations_.erase(to);
}

bool delivery_loop::on_failure(const std::string& to, std::string why, instant now) {
  TROUPE_CHECK(is_delivering(to), "each delivery ends once");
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
    if (d.pauses_until && *d.pauses_until <= now) d.end_delivery();
}

std::optional<instant> delivery_loop::next_end_of_pause() const {
  std::optional<instant> first;
  for (const auto& [to, d] : destinations_)
    if (d.pauses_until && (!first || *d.pauses_until < *first)) first = d.pauses_until;
  return first;
}

void delivery_loop::destination::end_delivery() {
  is_busy = false;
  pauses_until.reset();
  attempt_began.reset();
}

std::vector<delivery_loop::stall> delivery_loop::stalls() const {
  std::vector<stall> found;
  for (const auto& [to, d] : destinations_)
    if (d.stalled_by) found.push_back({to, *d.stalled_by});
  return found;
}

}  // namespace troupe
