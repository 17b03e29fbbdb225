// A bound on how many things are under way at once.
#pragma once

#include <atomic>
#include <memory>

namespace troupe {

// Thread safe. A slot may outlive this object.
class slots {
 public:
  explicit slots(size_t most) : most_(most) {}

  // The slot is free again when its last copy is gone. Null when all are taken.
  std::shared_ptr<void> take() const {
    const std::shared_ptr<void> slot(taken_.get(), [n = taken_](void*) { --*n; });
    return ++*taken_ <= most_ ? slot : nullptr;
  }

 private:
  size_t most_;
  std::shared_ptr<std::atomic<size_t>> taken_ = std::make_shared<std::atomic<size_t>>(0);
};

}  // namespace troupe
