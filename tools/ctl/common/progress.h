// Shows on stderr how far a long command is.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace troupe::tools {

// A bar on a terminal.
class progress {
 public:
  // What a file or a pipe gets: nothing, or a line every two seconds.
  enum class in_logs { silent, lines };

  enum class unit { bytes, items };

  explicit progress(std::string what, in_logs style = in_logs::silent, unit of = unit::bytes);
  ~progress() { finish(); }

  // `size` is 0 when it is unknown. It is cheap enough to call for each line of a file.
  void show(uint64_t done, uint64_t size);
  // Ends the line of the bar, so that something else can be printed.
  void finish();

 private:
  const std::string what_;
  const in_logs style_;
  const unit unit_;
  const bool terminal_;
  std::chrono::steady_clock::time_point last_shown_ = std::chrono::steady_clock::now();
  std::string bar_;  // as it is shown
};

}  // namespace troupe::tools
