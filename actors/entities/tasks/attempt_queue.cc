#include "actors/entities/tasks/attempt_queue.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"

namespace troupe::entity_detail {

void attempt_queue::offer(attempt_ptr a) {
  auto& into = a->runs_alone() ? alone_ : a->is_suspect() ? suspects_ : offered_;
  into.push_back(std::move(a));
}

// A turn takes a commit. So a quick worker gets as many ahead as it has lately got through, and a
// slow one none: what has had no turn can still be cancelled in time, or go to another host.
size_t attempt_queue::turns_ahead(size_t busy, instant now) {
  constexpr std::chrono::milliseconds lately(50);
  while (!recent_begins_.empty() && recent_begins_.front() + lately < now)
    recent_begins_.pop_front();
  return recent_begins_.size() - std::min(recent_begins_.size(), busy);
}

// To return such an attempt costs two commits, so it may wait for longer than one with a turn.
bool attempt_queue::add_logged(attempt_ptr a, size_t free, size_t busy, admitted which,
                               instant now) {
  if (which == admitted::none || which == admitted::one_alone ||
      claimed_.size() + ready_.size() >= free + 4 * turns_ahead(busy, now))
    return false;
  ready_.push_back(std::move(a));
  return true;
}

attempt_ptr attempt_queue::give_turn(size_t free, size_t busy, admitted which, instant now) {
  const bool takes_suspect = which == admitted::ordinary_or_suspect && !suspects_.empty();
  auto& from = which == admitted::one_alone ? alone_ : takes_suspect ? suspects_ : offered_;
  const auto ahead = turns_ahead(busy, now);
  if (which == admitted::none || from.empty() || claimed_.size() + ready_.size() >= free + ahead)
    return nullptr;
  if (from.front()->is_suspect()) last_suspect_ = from.front();
  claimed_.push_back(std::move(from.front()));
  from.pop_front();
  return claimed_.back();
}

void attempt_queue::make_ready(const attempt_ptr& a) {
  const auto found = std::ranges::find(claimed_, a);
  if (found == claimed_.end()) return;
  claimed_.erase(found);
  ready_.push_back(a);
}

attempt_ptr attempt_queue::active_suspect() const {
  const auto a = last_suspect_.lock();
  const auto is_its_run = [&](const auto& r) { return r.second.attempt == a; };
  const bool is_active =
      a && (std::ranges::count(claimed_, a) != 0 || std::ranges::count(ready_, a) != 0 ||
            std::ranges::any_of(running_, is_its_run));
  return is_active ? a : nullptr;
}

std::vector<attempt_ptr> attempt_queue::take_waiting() {
  std::vector<attempt_ptr> all;
  for (auto* queue : {&ready_, &claimed_, &alone_, &suspects_, &offered_}) {
    all.insert(all.end(), queue->begin(), queue->end());
    queue->clear();
  }
  return all;
}

std::optional<attempt_queue::run> attempt_queue::withdraw(const attempt_ptr& a) {
  for (auto* queue : {&claimed_, &ready_, &alone_, &suspects_, &offered_})
    if (std::erase(*queue, a) != 0) return std::nullopt;
  const auto at = std::ranges::find(running_, a, [](const auto& r) { return r.second.attempt; });
  if (at == running_.end()) return std::nullopt;
  const auto number = at->first;
  return overdue_[number] = take_running(at);
}

attempt_ptr attempt_queue::take_stopped() {
  if (ready_.empty() || !ready_.front()->should_stop) return nullptr;
  auto a = std::move(ready_.front());
  ready_.pop_front();
  return a;
}

attempt_queue::runs::value_type& attempt_queue::begin(instant now) {
  TROUPE_CHECK(has_ready(), "only an attempt that is in the log begins");
  auto& begun = *running_.emplace(++last_number_, run{std::move(ready_.front()), now, now}).first;
  ready_.pop_front();
  ++unanswered_;
  recent_begins_.push_back(last_begin_ = now);
  return begun;
}

std::optional<attempt_queue::run> attempt_queue::on_answer(uint64_t number, bool may_queue,
                                                           instant now) {
  TROUPE_CHECK(running_.contains(number) || overdue_.contains(number), "a run has one answer");
  if (number > last_of_earlier_worker_) --unanswered_;
  if (const auto next = running_.upper_bound(number); may_queue && next != running_.end())
    next->second.counts_from = now;
  if (overdue_.erase(number) != 0) return std::nullopt;
  return take_running(running_.find(number));
}

std::optional<attempt_queue::run> attempt_queue::expire(instant limit) {
  if (running_.empty() || running_.begin()->second.counts_from > limit) return std::nullopt;
  const auto number = running_.begin()->first;
  return overdue_[number] = take_running(running_.begin());
}

// No run's time counts from before that of an earlier one. So only the oldest needs to be looked
// at, and it passes its time on.
attempt_queue::run attempt_queue::take_running(runs::iterator at) {
  auto taken = std::move(at->second);
  if (const auto next = running_.erase(at); next != running_.end())
    next->second.counts_from = std::max(next->second.counts_from, taken.counts_from);
  return taken;
}

void attempt_queue::on_new_worker() {
  last_of_earlier_worker_ = last_number_;
  unanswered_ = 0;
}

}  // namespace troupe::entity_detail
