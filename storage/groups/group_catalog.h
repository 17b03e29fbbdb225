// A record for each group of a host: one twin file each, in one directory. Thread safe.
#pragma once

#include <array>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"

namespace troupe::storage {

class group_catalog {
 public:
  // `files` must outlive it.
  group_catalog(env& files, std::string dir) : files_(files), dir_(std::move(dir)) {}

  // Before all other calls: removes what interrupted calls left, and makes the rest durable.
  absl::Status recover();
  // Errors as of read_twin_file.
  absl::StatusOr<std::map<std::string, std::string>> read();
  absl::Status put(const std::string& name, std::string_view record);

 private:
  std::mutex& mutex_of(const std::string& name);

  env& files_;
  const std::string dir_;
  std::array<std::mutex, 16> mutexes_;  // several, so that different names rarely wait
};

}  // namespace troupe::storage
