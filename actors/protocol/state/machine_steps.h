// Shows other threads that a node's machine is getting on with its work. The applied index cannot,
// since one batch of slow commands may take minutes.
#pragma once

#include <memory>
#include <mutex>

#include "actors/protocol/recorder/machine_activity.h"

namespace troupe {

// An extension of a node's handle (raft::extension). Thread safe; copies share the content.
class machine_steps {
 public:
  // Call it with null before the activity is destroyed.
  void follow(const machine_activity* activity) {
    const std::lock_guard lock(content_->mutex);
    content_->activity = activity;
  }
  // Changes whenever the machine begins or ends a piece of work.
  uint64_t count() const {
    const std::lock_guard lock(content_->mutex);
    return content_->activity != nullptr ? content_->activity->step() : 0;
  }

 private:
  struct content {
    std::mutex mutex;
    const machine_activity* activity = nullptr;
  };

  std::shared_ptr<content> content_ = std::make_shared<content>();
};

}  // namespace troupe
