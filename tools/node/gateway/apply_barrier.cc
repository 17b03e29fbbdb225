#include "tools/node/gateway/apply_barrier.h"

namespace troupe::tools {

void apply_barrier::await(log_index index, callback then) {
  const bool is_asked = !waiting_.empty() && waiting_.back().first >= index;
  waiting_.emplace_back(is_asked ? waiting_.back().first : index, std::move(then));
  if (is_asked) return;
  read empty{request_id(), {}, read_mode::stale};
  empty.patience = timeout;
  empty.min_applied = index;
  self_->request(server_, timeout, std::move(empty))
      .then([this, index](const outcome& o) { release(index, o.code == raft_errc::none); },
            [this, index](const caf::error&) { release(index, /*is_applied=*/false); });
}

void apply_barrier::release(log_index up_to, bool is_applied) {
  for (; !waiting_.empty() && waiting_.front().first <= up_to; waiting_.pop_front())
    waiting_.front().second(is_applied);
}

}  // namespace troupe::tools
