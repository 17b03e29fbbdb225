#include "actors/core/founding.h"

#include <utility>

namespace troupe::core {

founding::founding(membership first, node_id self, const std::set<node_id>& absent)
    : first_(std::move(first)), absent_(absent), missing_(first_.voters()) {
  std::erase_if(missing_, [&](node_id id) { return id == self || absent.contains(id); });
}

// A leader has a cluster even if its reply shows an empty log: it reports the log that it had when
// it was elected.
void founding::on_reply(const vote_reply& reply) {
  if (absent_.contains(reply.from)) return;
  if (reply.led || reply.last.index > log_index(1))
    older_ = reply.from;
  else
    missing_.erase(reply.from);
}

founding::state founding::decide() const {
  if (older_) return state::waits;
  return missing_.empty() ? state::begins : state::asks;
}

}  // namespace troupe::core
