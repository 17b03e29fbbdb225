// Says whose events these are, where a process has many nodes.
#pragma once

#include <string_view>
#include <utility>

namespace troupe::trace {

// While it lives, each line of this thread begins with "[name]". The name must outlive it.
class subject {
 public:
  explicit subject(std::string_view name) : outer_(std::exchange(current_, name)) {}
  ~subject() { current_ = outer_; }
  subject(const subject&) = delete;
  subject& operator=(const subject&) = delete;

  static std::string_view current() { return current_; }

 private:
  static inline thread_local std::string_view current_;
  std::string_view outer_;
};

}  // namespace troupe::trace
