#include "actors/programs/waiting/change_poller.h"

#include <algorithm>
#include <utility>

#include "actors/programs/description/own_request.h"

namespace troupe {

void change_poller::poll() {
  if (pause_.armed() || std::exchange(is_polling_, true)) return;
  auto* self = owner_.self;
  read m{{}, only({own_request::other{changed_topics_query, position_.value}})};
  m.min_applied = position_.next();
  m.patience = owner_.timeout;
  const auto began = self->clock().now();
  auto sent = self->request(servers_.current(), caf::infinite, std::move(m));
  attempts_.add(self, sent.id(), began + 2 * owner_.timeout);
  const auto then = [this, self, began, id = sent.id()](const outcome& o) {
    attempts_.remove(id);
    is_polling_ = false;
    const auto now = self->clock().now();
    const auto pause = o.results.empty() ? on_failure(now - began) : on_changes(o, now);
    if (pause > duration()) pause_.set(self, now + pause);
    owner_.advance();
  };
  sent.then(then, [then](const caf::error&) { then({}); });
}

// These two return the pause before the next poll.
duration change_poller::on_changes(const outcome& o, instant now) {
  using topics = std::optional<std::vector<change_topic>>;
  failures_ = 0;
  // A server of the last release answers at once.
  const bool has_waited = std::exchange(position_, o.index) != o.index;
  const auto pause = has_waited ? owner_.budget.pause_after_poll(now) : poll_budget::interval;
  if (const auto changed = value_in_result<topics>(*o.results.begin()).value_or(topics())) {
    for (const auto topic : *changed) owner_.reads.on_change(topic);
    return pause;
  }
  // Anything may have changed. All groups together repeat at most 10,000 reads a second for that.
  owner_.reads.repeat_older(instant::max());
  return pause +
         std::chrono::microseconds(100) * static_cast<int64_t>(owner_.groups * owner_.reads.size());
}

// A replica that has got no entry refuses the poll at its timeout.
duration change_poller::on_failure(duration waited) {
  if (waited > owner_.timeout / 2 && waited < 2 * owner_.timeout) return {};
  servers_.on_failure(servers_.position());
  failures_ = std::min(failures_ + 1, 9);
  return std::chrono::milliseconds(1 << failures_);
}

bool change_poller::on_tick(const tick& t) {
  attempts_.on_tick(owner_.self, t);
  return pause_.on_tick(owner_.self, t);
}

}  // namespace troupe
