#include "tools/node/kv/engine/slow_log.h"

#include <ctime>
#include <utility>

namespace troupe::kv {

void slow_log::add(words command, std::chrono::nanoseconds took) {
  constexpr size_t most_words = 32, most_bytes = 128;
  record r{.microseconds = took / std::chrono::microseconds(1), .words = {}};
  if (const int64_t least = threshold; least < 0 || r.microseconds < least) return;
  r.date = std::time(nullptr);
  const size_t shown = command.size() > most_words ? most_words - 1 : command.size();
  for (const auto word : command.first(shown)) {
    r.words.emplace_back(word.substr(0, most_bytes));
    if (word.size() > most_bytes)
      r.words.back() += "... (" + std::to_string(word.size() - most_bytes) + " more bytes)";
  }
  if (shown < command.size())
    r.words.push_back("... (" + std::to_string(command.size() - shown) + " more arguments)");
  const std::lock_guard lock(mutex_);
  r.id = next_id_++;
  records_.push_front(std::move(r));
  while (std::ssize(records_) > length) records_.pop_back();
}

std::deque<slow_log::record> slow_log::records() const {
  const std::lock_guard lock(mutex_);
  return records_;
}

void slow_log::reset() {
  const std::lock_guard lock(mutex_);
  records_.clear();
}

}  // namespace troupe::kv
