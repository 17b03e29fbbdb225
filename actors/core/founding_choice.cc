#include "actors/core/founding_choice.h"

#include <algorithm>

namespace troupe::core {

void founding_choice::on_report(node_id from, std::optional<founding_id> reported) {
  if (reported == founding_id())
    without_id_.insert(from);
  else
    without_id_.erase(from);
  if (reported && !known_) known_ = *reported;
}

founding_id founding_choice::choose(const membership& current, log_index at) {
  if (known_) return known_;
  const auto has_none = [this](const auto& node) {
    return node.first == self_ || without_id_.contains(node.first);
  };
  if (at == log_index(1) || std::ranges::all_of(current.nodes(), has_none)) known_ = unused_;
  return known_;
}

}  // namespace troupe::core
