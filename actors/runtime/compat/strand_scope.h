// The strand (../strands.h) for which this thread works. Quick actors and thread pools belong to
// the strand in which they are made, so an actor's children share its strand.
#pragma once

#include <cstddef>
#include <utility>

namespace troupe::compat {

class strand_scope {
 public:
  explicit strand_scope(size_t strand) : outer_(std::exchange(current_, strand)) {}
  ~strand_scope() { current_ = outer_; }
  strand_scope(const strand_scope&) = delete;
  strand_scope& operator=(const strand_scope&) = delete;

  // 0 outside any scope.
  static size_t current() { return current_; }

 private:
  static inline constinit thread_local size_t current_ = 0;
  const size_t outer_;
};

}  // namespace troupe::compat
