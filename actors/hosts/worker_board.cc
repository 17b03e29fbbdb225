#include "actors/hosts/worker_board.h"

#include <utility>

#include "actors/protocol/messages/task_messages.h"
#include "caf/send.hpp"

namespace troupe {

void worker_board::post(status own) {
  const std::lock_guard lock(mutex_);
  own_ = std::move(own);
}

worker_board::status worker_board::own() const {
  const std::lock_guard lock(mutex_);
  return own_;
}

void worker_board::post_other(node_id host, std::optional<task_types> missing) {
  const std::lock_guard lock(mutex_);
  if (missing)
    others_[host] = *std::move(missing);
  else
    others_.erase(host);
}

bool worker_board::may_have_worker(node_id host, uint32_t type) const {
  const std::lock_guard lock(mutex_);
  return others_.contains(host) && !others_.at(host).contains(type);
}

bool worker_board::is_well(node_id host) const {
  const std::lock_guard lock(mutex_);
  return others_.contains(host) && others_.at(host).empty();
}

caf::actor worker_board::runner(absl::FunctionRef<caf::actor()> start) {
  const std::lock_guard lock(mutex_);
  if (!runner_ && !is_closed_) runner_ = start();
  return runner_;
}

std::future<void> worker_board::drain(duration timeout) {
  const auto done = std::make_shared<std::promise<void>>();
  const std::shared_ptr<void> token(done.get(), [done](void*) { done->set_value(); });
  const std::lock_guard lock(mutex_);
  if (runner_) caf::anon_send(runner_, entity_detail::drain_tasks{timeout, token});
  return done->get_future();
}

void worker_board::close() {
  const std::lock_guard lock(mutex_);
  is_closed_ = true;
  if (runner_) caf::anon_send_exit(std::exchange(runner_, nullptr), caf::exit_reason::kill);
}

}  // namespace troupe
