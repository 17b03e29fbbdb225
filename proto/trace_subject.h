// Says whose events these are, where a process has many nodes.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace troupe::trace {

// While it lives, each line of this thread begins with "[name]". The name must outlive it, and may
// change meanwhile.
class subject {
 public:
  explicit subject(const std::string& name) : outer_(std::exchange(current_, &name)) {}
  explicit subject(std::string&&) = delete;
  ~subject() { current_ = outer_; }
  subject(const subject&) = delete;
  subject& operator=(const subject&) = delete;

  static std::string_view current() { return current_ != nullptr ? *current_ : std::string_view(); }

 private:
  static inline thread_local const std::string* current_ = nullptr;
  const std::string* outer_;
};

}  // namespace troupe::trace
