// Objects that their users find by a key, and that end with their last user.
#pragma once

#include <map>
#include <memory>
#include <mutex>

namespace troupe {

// Thread safe.
template <class Key, class T>
class shared_objects {
 public:
  // `make` is called under the lock if there is none, or that has exited. It may return null.
  std::shared_ptr<T> get(const Key& key, const auto& make) {
    const std::lock_guard lock(mutex_);
    if (const auto known = objects_.find(key); known != objects_.end())
      if (auto found = known->second.lock(); found && !has_exited(*found)) return found;
    std::erase_if(objects_, [](const auto& entry) { return entry.second.expired(); });
    std::shared_ptr<T> made = make();
    objects_[key] = made;
    return made;
  }

 private:
  static bool has_exited(const T& object) {
    if constexpr (requires { object.has_exited(); }) return object.has_exited();
    return false;
  }

  std::mutex mutex_;
  std::map<Key, std::weak_ptr<T>> objects_;
};

}  // namespace troupe
