#include "actors/replicated/entities/turns.h"

#include <algorithm>
#include <functional>

namespace troupe::entity_detail {

// After an evaluation that had time for all others, those that have sat out come back.
void turns::begin_evaluation() {
  if (is_cut_short_ && last_)
    sitting_out_.push_back(*last_);
  else
    sitting_out_.clear();
  if (sitting_out_.size() > max_sitting_out) sitting_out_.pop_front();
  slice_ = {};
  last_.reset();
  is_cut_short_ = false;
}

bool turns::take(source kind, std::string_view name) {
  const auto asking = std::hash<std::string_view>()(name) + static_cast<size_t>(kind);
  if (is_cut_short_ || std::ranges::count(sitting_out_, asking) != 0) return false;
  is_cut_short_ = slice_.is_over();
  if (!is_cut_short_) last_ = asking;
  return !is_cut_short_;
}

}  // namespace troupe::entity_detail
