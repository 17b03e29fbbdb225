#include "actors/protocol/edge/herald.h"

#include <algorithm>

#include "actors/protocol/messages/end_after.h"
#include "actors/protocol/messages/patience.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

herald::herald(handle::pointer self, options o) : self_(self), board_(std::move(o.board)) {
  end_after(self_, o.subjects);
  board_->attend([me = herald_actor{self}] { caf::anon_send(me, stir{}); });
}

herald::~herald() {
  auto last = board_->close();
  add(last);
  tell(last.facts);
  for (auto& w : waits_) w.what.done(waited::shutting_down);
}

void herald::add(observed::news& news) {
  const auto now = self_->clock().now();
  for (auto& w : news.waits) {
    const auto until = now + bounded(w.patience);
    waits_.push_back({until, std::move(w)});
  }
  for (auto& l : news.listeners) listeners_.push_back(std::move(l));
}

size_t herald::tell(const metrics& facts) {
  for (auto& listener : listeners_) listener(facts);
  return std::erase_if(waits_, [&](pending& w) {
    if (!w.what.holds(facts)) return false;
    w.what.done(waited::ok);
    return true;
  });
}

size_t herald::give_up() {
  const auto now = self_->clock().now();
  const auto over = std::erase_if(waits_, [&](pending& w) {
    if (now < w.until) return false;
    w.what.done(waited::timed_out);
    return true;
  });
  if (waits_.empty())
    next_.cancel();
  else
    next_.set(self_, std::ranges::min_element(waits_, {}, &pending::until)->until);
  return over;
}

// Removes a lease that is not valid now. The board does not wake this actor for each renewal.
void herald::watch_lease(metrics& facts) {
  constexpr std::chrono::milliseconds interval(100);
  if (!facts.lease) return lease_.cancel();
  const auto now = self_->clock().now();
  auto next = now + interval;
  for (const auto change : {facts.lease->from, facts.lease->until})
    if (change > now) next = std::min(next, change);
  if (!listeners_.empty()) lease_.set(self_, next);
  if (now < facts.lease->from || now >= facts.lease->until) facts.lease.reset();
}

void herald::on_stir() {
  auto news = board_->take();
  add(news);
  watch_lease(news.facts);
  board_->calling_back = true;
  const auto held = tell(news.facts);
  board_->answered(held + give_up());
  board_->calling_back = false;
}

herald_actor::behavior_type herald::behavior() {
  return {
      [this](const stir&) { on_stir(); },
      [this](const tick& t) {
        if (next_.on_tick(self_, t) || lease_.on_tick(self_, t)) on_stir();
      },
  };
}

}  // namespace troupe
