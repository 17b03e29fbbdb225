// The objects that a program keeps with its node: one of each type, shared by all copies of the
// handle.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <typeindex>

#include "absl/functional/function_ref.h"

namespace troupe {

// Thread safe. The objects themselves need not be.
class extensions {
 public:
  // The one T, made by the first call. It lives as long as this object.
  template <class T>
  T& get() {
    return *static_cast<T*>(get(typeid(T), [] { return std::make_shared<T>(); }));
  }
  void* get(std::type_index type, absl::FunctionRef<std::shared_ptr<void>()> make) {
    const auto s = slot_of(type);
    // Outside the map's lock: a T may ask for other extensions while it is made.
    std::call_once(s->once, [&] { s->object = make(); });
    return s->object.get();
  }

 private:
  struct slot {
    std::once_flag once;
    std::shared_ptr<void> object;
  };

  std::shared_ptr<slot> slot_of(std::type_index type) {
    std::lock_guard lock(mutex_);
    auto& s = slots_[type];
    if (!s) s = std::make_shared<slot>();
    return s;
  }

  std::mutex mutex_;
  std::map<std::type_index, std::shared_ptr<slot>> slots_;
};

}  // namespace troupe
