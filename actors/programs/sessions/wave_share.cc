#include "actors/programs/sessions/wave_share.h"

#include <atomic>
#include <bitset>
#include <mutex>
#include <utility>

#include "actors/runtime/contention.h"
#include "actors/runtime/strands.h"
#include "proto/check.h"

namespace troupe {

// A request takes no lock here: it only counts itself.
class shared_waves {
 public:
  using fronts = std::bitset<runtime::max_strands>;
  struct of_kind {
    wave_pacer pacer;
    fronts holding = {}, released = {};  // the latter have yet to learn that their wave has begun
  };

  explicit shared_waves(size_t groups) : kinds{{{wave_pacer(groups)}, {wave_pacer(groups)}}} {}

  // The pacers know all requests so far when this returns.
  std::unique_lock<std::mutex> lock() {
    std::unique_lock held(mutex_);
    const uint64_t all = requests;
    for (auto& kind : kinds) kind.pacer.on_requests(all - counted);
    counted = all;
    return held;
  }

  std::array<of_kind, 2> kinds;
  // Each is set once, before its front first holds a bundle.
  std::array<std::function<void()>, runtime::max_strands> wake;
  size_t joined_fronts = 0, joined_groups = 0;
  uint64_t counted = 0;
  std::atomic<uint64_t> requests = 0, request_that_wakes = 0;

 private:
  std::mutex mutex_;
};

std::shared_ptr<shared_waves> make_shared_waves(size_t groups) {
  return groups > 1 ? std::make_shared<shared_waves>(groups) : nullptr;
}

wave_share::wave_share(std::shared_ptr<shared_waves> all, size_t groups, bool has_threads,
                       std::function<void()> wake)
    : all_(std::move(all)), has_threads_(has_threads) {
  if (!all_) return;
  const auto lock = all_->lock();
  number_ = all_->joined_fronts++;
  first_group_ = std::exchange(all_->joined_groups, all_->joined_groups + groups);
  TROUPE_CHECK(number_ < all_->wake.size(), "at most one front of each strand shares the waves");
  all_->wake[number_] = std::move(wake);
}

wave_share::paces wave_share::paces_at(instant now) {
  paces how{pace::free, pace::free};
  if (!all_) return how;
  shared_waves::fronts to_wake;
  auto lock = all_->lock();
  for (const auto kind : {writes, reads}) {
    auto& [pacer, holding, released] = all_->kinds[kind];
    const auto common = pacer.pace_at(now);
    if (common != pace::hold) {
      to_wake |= holding;
      released |= std::exchange(holding, {});
    }
    how[kind] = released[number_] && common == pace::hold ? pace::release : common;
    released[number_] = false;
    holding[number_] = how[kind] == pace::hold;
  }
  lock.unlock();
  for (size_t other = 0; other < to_wake.size(); ++other)
    if (to_wake[other] && other != number_) all_->wake[other]();
  return how;
}

std::optional<wave_share::rest> wave_share::rest_after(paces how, instant now) {
  rest found;
  if (!all_) return found;
  const auto lock = all_->lock();
  uint64_t request_that_wakes = UINT64_MAX;
  for (const auto kind : {writes, reads}) {
    auto& [pacer, holding, released] = all_->kinds[kind];
    const bool holds = pacer.pace_at(now) == pace::hold;
    if (released[number_] || (!holds && (how[kind] == pace::hold || holding.any())))
      return std::nullopt;
    if (!holds) continue;
    holding[number_] = true;
    (kind == writes ? found.holds_writes : found.holds_reads) = true;
    found.until = std::min(found.until, pacer.deadline());
    if (const auto awaited = pacer.awaited_requests())
      request_that_wakes = std::min(request_that_wakes, all_->counted + *awaited);
  }
  all_->request_that_wakes = request_that_wakes;
  if (all_->requests >= request_that_wakes) return std::nullopt;  // it has come meanwhile
  return found;
}

void wave_share::on_sent(kind of, size_t group, size_t calls, instant now) {
  if (!all_) return;
  const auto lock = all_->lock();
  all_->kinds[of].pacer.on_sent(first_group_ + group, calls, now);
}

void wave_share::leave(kind of, size_t group) {
  if (!all_) return;
  const auto lock = all_->lock();
  all_->kinds[of].pacer.leave(first_group_ + group);
}

void wave_share::on_answered(kind of, size_t group, instant now) {
  if (!all_) return;
  const bool are_cores_busy = has_threads_ && runtime::waits_for_core(now);
  const auto lock = all_->lock();
  all_->kinds[of].pacer.on_answered(first_group_ + group, now, are_cores_busy);
}

bool wave_share::on_request() { return all_ && ++all_->requests == all_->request_that_wakes; }

}  // namespace troupe
