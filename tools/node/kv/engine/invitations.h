// Tells the gateway of this node which clients may take an element now (lines.h).
//
// Thread safe. Nothing here is part of the state.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <utility>

namespace troupe::kv {

class invitations {
 public:
  using listener = std::function<void(uint64_t client)>;
  // Stands for all clients of this node.
  static constexpr uint64_t everybody = 0;

  // `told` is called from the machine's thread, and must not call this object.
  void tell(listener told) {
    const std::lock_guard lock(mutex_);
    told_ = std::move(told);
  }
  // For the machine.
  void invite(uint64_t client) {
    const std::lock_guard lock(mutex_);
    if (told_) told_(client);
  }

 private:
  std::mutex mutex_;
  listener told_;
};

}  // namespace troupe::kv
