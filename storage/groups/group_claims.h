// Which groups of a host are open or being erased. Thread safe.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>

#include <absl/status/statusor.h>

#include "storage/groups/group_storage.h"
#include "storage/try.h"

namespace troupe::storage {

class group_claims {
 public:
  // The name is taken until the result is released, which this object must outlive.
  // kFailedPrecondition when it is taken already; otherwise as check_group_name.
  absl::StatusOr<std::shared_ptr<void>> take(const std::string& name) {
    TROUPE_TRY(check_group_name(name));
    std::unique_lock guard(mutex_);
    if (!taken_.insert(name).second)
      return absl::FailedPreconditionError("the storage of group " + name + " is still in use");
    guard.unlock();
    return std::shared_ptr<void>(this, [this, name](void*) {
      const std::lock_guard releasing(mutex_);
      taken_.erase(name);
    });
  }

 private:
  std::mutex mutex_;
  std::set<std::string> taken_;
};

}  // namespace troupe::storage
