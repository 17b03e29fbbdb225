// Refers to a node or a host without keeping it running.
#pragma once

#include <optional>
#include <utility>

namespace troupe {

// `Handle` is raft or group_host. Thread safe.
template <class Handle>
class weak_handle {
 public:
  explicit weak_handle(const Handle& of) : parts_(of.p_) {}

  // Nothing when the last handle is gone.
  std::optional<Handle> lock() const {
    auto parts = parts_.lock();
    return parts ? std::optional(Handle(std::move(parts))) : std::nullopt;
  }

 private:
  typename decltype(Handle::p_)::weak_type parts_;
};

}  // namespace troupe
