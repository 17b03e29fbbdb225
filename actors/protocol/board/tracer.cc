#include "actors/protocol/board/tracer.h"

#include <algorithm>
#include <random>

namespace troupe {
namespace {

std::mt19937_64& span_rng() {
  thread_local std::mt19937_64 rng = [] {
    std::random_device device;
    std::seed_seq seed{device(), device(), device(), device()};
    return std::mt19937_64(seed);
  }();
  return rng;
}

uint64_t random_id() { return std::max<uint64_t>(span_rng()(), 1); }

trace_context new_trace() { return {random_id(), random_id(), 0, true}; }

}  // namespace

// The system's clock may be set meanwhile.
open_span::~open_span() {
  span_.end = span_.start + (std::chrono::steady_clock::now() - began_);
  sink_->record(std::move(span_));
}

span_ptr tracer::begin(std::string_view name, const trace_context& parent) const {
  if (!parent.sampled) return nullptr;
  finished_span span{name, node_, parent, parent.span, std::chrono::system_clock::now()};
  span.context.span = random_id();
  return std::make_shared<open_span>(options_.sink, std::move(span));
}

span_ptr tracer::begin(std::string_view name, std::string_view key, uint64_t value) const {
  auto span = begin(name, new_trace());
  span->set(key, value);
  return span;
}

trace_context tracer::sample() const {
  const bool chosen =
      options_.sample_ratio > 0 && std::bernoulli_distribution(options_.sample_ratio)(span_rng());
  return chosen ? new_trace() : trace_context();
}

// A leader may send a batch twice.
void tracer::note(const traced_write& write) {
  const std::lock_guard lock(mutex_);
  auto& known = writes_[write.batch];
  if (known.size() < max_writes_in_batch && std::ranges::count(known, write.context) == 0)
    known.push_back(write.context);
  if (writes_.size() > max_batches) writes_.erase(writes_.begin());
}

std::vector<traced_write> tracer::writes_in(std::span<const batch_ptr> batches) const {
  std::vector<traced_write> found;
  const std::lock_guard lock(mutex_);
  for (const auto& b : batches)
    if (const auto it = writes_.find(b->last()); it != writes_.end())
      for (const auto& context : it->second) found.push_back({it->first, context});
  return found;
}

void tracer::begin_each(std::string_view name, std::span<const batch_ptr> batches,
                        std::vector<span_ptr>& into) const {
  for (const auto& write : writes_in(batches))
    if (auto span = begin(name, write.context)) into.push_back(std::move(span));
}

}  // namespace troupe
