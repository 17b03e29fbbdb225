#include "actors/protocol/edge/intake.h"

#include <algorithm>

#include "actors/protocol/messages/patience.h"

namespace troupe {
namespace {

// The costs besides the bytes. What a closure holds is a guess: a promise and two pointers.
constexpr size_t load_cost = sizeof(edge_intake::load);
constexpr size_t closure_cost = 64;
constexpr size_t item_cost = sizeof(uint32_t) + sizeof(callback) + closure_cost;
constexpr size_t notice_cost = sizeof(std::pair<uint32_t, commit_callback>) + closure_cost;

// Memory that is reserved ahead is not counted against the bound.
constexpr size_t most_expected = 256;

frames with_capacity(size_t bytes) {
  std::string buffer;
  buffer.reserve(bytes);
  return {std::move(buffer), 0};
}

}  // namespace

size_t edge_intake::cost_of(const load& l) {
  return load_cost + l.items.bytes().size() + l.callbacks.size() * (item_cost - sizeof(uint32_t)) +
         l.on_commit.size() * notice_cost;
}

std::optional<edge_intake::pushed> edge_intake::refuse(size_t payload, size_t cost) const {
  if (closed_) return pushed::closed;
  if (payload > bound) return pushed::too_large;
  // An item whose costs alone are over the bound is taken when nothing else waits.
  if (bytes_ > 0 && bytes_ + cost > bound) return pushed::full;
  return std::nullopt;
}

edge_intake::pushed edge_intake::taken(size_t cost) {
  bytes_ += cost;
  return std::exchange(awake_, true) ? pushed::more : pushed::first;
}

edge_intake::pushed edge_intake::push(std::string_view item, const terms& t, callback&& done,
                                      commit_callback&& on_commit) {
  std::lock_guard lock(mutex_);
  const bool joins =
      !loads_.empty() && !loads_.back().whole && !loads_.back().until && loads_.back().under == t;
  const size_t cost =
      item.size() + item_cost + (on_commit ? notice_cost : 0) + (joins ? 0 : load_cost);
  if (const auto refused = refuse(item.size(), cost)) return *refused;
  if (!joins) {
    loads_.emplace_back().under = t;
    loads_.back().callbacks.reserve(std::exchange(expected_, 0));
    loads_.back().items = with_capacity(std::exchange(expected_bytes_, 0));
  }
  auto& l = loads_.back();
  if (on_commit) l.on_commit.emplace_back(l.items.size(), std::move(on_commit));
  l.items.add(item);
  l.callbacks.push_back(std::move(done));
  return taken(cost);
}

edge_intake::pushed edge_intake::push(load&& one) {
  std::lock_guard lock(mutex_);
  const size_t cost = cost_of(one);
  if (const auto refused = refuse(one.items.bytes().size(), cost)) return *refused;
  loads_.push_back(std::move(one));
  return taken(cost);
}

void edge_intake::rouse() {
  std::lock_guard lock(mutex_);
  awake_ = true;
}

std::optional<edge_intake::load> edge_intake::take() {
  std::lock_guard lock(mutex_);
  awake_ = loads_.size() > 1;
  if (loads_.empty()) return std::nullopt;
  std::optional<load> oldest(std::move(loads_.front()));
  loads_.pop_front();
  oldest->last = loads_.empty();
  bytes_ -= cost_of(*oldest);
  expected_ = std::min(oldest->callbacks.size(), most_expected);
  expected_bytes_ = oldest->items.bytes().size();
  return oldest;
}

void edge_intake::set_deadlines(instant now) {
  std::lock_guard lock(mutex_);
  for (auto& l : loads_)
    if (!l.until) l.until = now + bounded(l.under.deadline);
}

std::vector<edge_intake::load> edge_intake::take_if(absl::FunctionRef<bool(const load&)> wanted) {
  std::lock_guard lock(mutex_);
  std::vector<load> taken;
  if (std::ranges::none_of(loads_, wanted)) return taken;
  const auto first = std::stable_partition(loads_.begin(), loads_.end(), std::not_fn(wanted));
  std::move(first, loads_.end(), std::back_inserter(taken));
  loads_.erase(first, loads_.end());
  for (const auto& l : taken) bytes_ -= cost_of(l);
  return taken;
}

bool edge_intake::empty() {
  std::lock_guard lock(mutex_);
  return loads_.empty();
}

bool edge_intake::is_crowded() {
  constexpr size_t many_loads = 16;
  std::lock_guard lock(mutex_);
  return loads_.size() >= many_loads;
}

std::deque<edge_intake::load> edge_intake::close() {
  std::lock_guard lock(mutex_);
  closed_ = true;
  return std::exchange(loads_, {});
}

}  // namespace troupe
