#include "actors/programs/sessions/reply_queue.h"

#include <chrono>
#include <utility>

#include "proto/check.h"

namespace troupe {
namespace {

// Beyond it, the oldest replies are delivered at once.
constexpr size_t max_reply_bytes = 4 << 20;
constexpr size_t reply_overhead = 128;
// If slices are further apart, the workers are busy: none steals, and each further slice is slow
// too.
constexpr std::chrono::milliseconds max_slice_interval(2);

}  // namespace

void reply_queue::add(compat::requester to, caf::message response, size_t result_bytes) {
  reply next{std::move(to), std::move(response), result_bytes + reply_overhead};
  if (waiting_.empty() && delivered_ < limit_) return deliver(next);
  bytes_ += next.bytes;
  waiting_.push_back(std::move(next));
  wants_slice_.store(true, std::memory_order_relaxed);
  while (bytes_ > max_reply_bytes) deliver_oldest();
}

void reply_queue::begin_slice(instant now) {
  const bool is_late = !waiting_.empty() && now - began_ > max_slice_interval;
  began_ = now;
  limit_ = is_late ? SIZE_MAX : replies_per_slice;
  delivered_ = requests_ = 0;
  wants_slice_.store(waiting_.size() > limit_, std::memory_order_relaxed);
  while (!waiting_.empty() && delivered_ < limit_) deliver_oldest();
}

void reply_queue::on_request() {
  if (++requests_ > replies_per_slice && !waiting_.empty()) deliver_oldest();
}

void reply_queue::deliver_all() {
  while (!waiting_.empty()) deliver_oldest();
}

void reply_queue::deliver(reply& r) {
  ++delivered_;
  r.to.respond(std::move(r.response));
}

void reply_queue::deliver_oldest() {
  auto oldest = std::move(waiting_.front());
  waiting_.pop_front();
  bytes_ -= oldest.bytes;
  TROUPE_CHECK(bytes_ == 0 || !waiting_.empty(), "only waiting replies count");
  deliver(oldest);
}

}  // namespace troupe
