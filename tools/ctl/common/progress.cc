#include "tools/ctl/common/progress.h"

#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <utility>

#include "absl/strings/str_cat.h"

namespace troupe::tools {
namespace {

std::string amount_text(uint64_t done, uint64_t size, progress::unit unit, bool with_bar) {
  const auto text_of = [unit](uint64_t n) {
    return unit == progress::unit::bytes ? absl::StrCat(n >> 20, " MiB") : absl::StrCat(n);
  };
  if (size == 0) return text_of(done);
  const auto percent = std::min<uint64_t>(100, 100 * done / size);
  const auto bar = std::string(percent / 2, '#') + std::string(50 - percent / 2, '.') + ' ';
  return absl::StrCat(with_bar ? bar : "", percent, " % of ", text_of(size));
}

}  // namespace

progress::progress(std::string what, in_logs style, unit of)
    : what_(std::move(what)), style_(style), unit_(of), terminal_(::isatty(STDERR_FILENO) != 0) {}

void progress::show(uint64_t done, uint64_t size) {
  const auto now = std::chrono::steady_clock::now();
  const bool is_due =
      terminal_ ? bar_.empty() || done == size || now - last_shown_ >= std::chrono::milliseconds(50)
                : style_ == in_logs::lines && now - last_shown_ >= std::chrono::seconds(2);
  if (!is_due) return;
  last_shown_ = now;
  const auto text = what_ + ' ' + amount_text(done, size, unit_, terminal_);
  if (!terminal_)
    std::cerr << text + '\n';
  else if (std::exchange(bar_, text) != text)
    std::cerr << '\r' + text;
}

void progress::finish() {
  if (!std::exchange(bar_, {}).empty()) std::cerr << '\n';
}

}  // namespace troupe::tools
