// The threads on which a host runs the functions of tasks. One starts when a job finds none idle,
// so the owner bounds their number. Nobody waits for them, since a function may never return.
#pragma once

#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "actors/protocol/messages/task_messages.h"

namespace troupe::entity_detail {

class worker_threads {
 public:
  using job = std::function<worker_result()>;

  // `receiver` gets the results, until this object is destroyed.
  explicit worker_threads(caf::actor_addr receiver);
  ~worker_threads();
  worker_threads(const worker_threads&) = delete;
  worker_threads& operator=(const worker_threads&) = delete;

  // kUnavailable if the process can start no further thread.
  absl::Status run(job work);

 private:
  struct shared;
  std::shared_ptr<shared> shared_;
};

}  // namespace troupe::entity_detail
