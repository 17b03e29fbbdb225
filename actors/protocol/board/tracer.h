// Makes the spans of one node, and knows which of the newest batches hold sampled writes. Thread
// safe. Spans take their times from the system's clocks, and nothing reads them back.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "../../../proto/batch.h"
#include "../../spans.h"

namespace troupe {

// Goes to the sink when its last pointer is gone. One thread at a time.
class open_span {
 public:
  open_span(std::shared_ptr<span_sink> sink, finished_span begun)
      : sink_(std::move(sink)), span_(std::move(begun)) {}
  ~open_span();
  open_span(const open_span&) = delete;
  open_span& operator=(const open_span&) = delete;

  // For its children.
  const trace_context& context() const { return span_.context; }
  void set(std::string_view key, uint64_t value) { span_.attributes.emplace_back(key, value); }
  void succeed() { span_.ok = true; }

 private:
  std::shared_ptr<span_sink> sink_;
  finished_span span_;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

// Null: not traced. A span that is dropped without finish() has failed.
using span_ptr = std::shared_ptr<open_span>;

inline void finish(span_ptr& span) {
  if (span) std::exchange(span, nullptr)->succeed();
}
inline void finish(std::vector<span_ptr>& spans) {
  for (auto& span : spans) span->succeed();
  spans.clear();
}

class tracer {
 public:
  // Further writes have no spans for fsync and apply.
  static constexpr size_t max_writes_in_batch = 64, max_batches = 1024;

  tracer(node_id node, tracing_options options) : node_(node), options_(std::move(options)) {}

  // Null unless `parent` is sampled.
  span_ptr begin(std::string_view name, const trace_context& parent) const;
  // The root of a new trace, with one attribute.
  span_ptr begin(std::string_view name, std::string_view key, uint64_t value) const;
  // For a request without a context: a new trace by chance, otherwise none.
  trace_context sample() const;

  void note(const traced_write& write);
  std::vector<traced_write> writes_in(std::span<const batch_ptr> batches) const;
  // One span for each of those.
  void begin_each(std::string_view name, std::span<const batch_ptr> batches,
                  std::vector<span_ptr>& into) const;

 private:
  node_id node_;
  tracing_options options_;
  mutable std::mutex mutex_;
  std::map<log_id, std::vector<trace_context>> writes_;
};

}  // namespace troupe
