// One node's storage on files under a script of random calls, on a disk of its own. For tests.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/conformance/crash_oracle.h"
#include "storage/conformance/script.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/memory_env.h"

namespace troupe::storage {

class scripted {
 public:
  // The same number gives the same calls.
  explicit scripted(uint64_t number)
      : calls_(opener(), oracle_, number, script::truncation::durable_at_once) {}
  // Copies the machine at this moment, even during a call: its disk and the oracle's knowledge. No
  // process runs on the copy, and its script may continue differently.
  scripted(const scripted& from)
      : files_(from.files_), oracle_(from.oracle_), calls_(from.calls_, opener(), oracle_) {}

  memory_env& files() { return files_; }
  const crash_oracle& oracle() const { return oracle_; }
  // The segments are so small that the script starts new ones all the time.
  static durable_options options();

  // As in script.
  void remove_purged_too() { calls_.remove_purged_too(); }
  absl::Status open() { return calls_.open(); }
  absl::Status run(int steps) { return calls_.run(steps); }
  absl::Status run_until_written(int writes) { return calls_.run_until_written(writes); }
  std::string_view doing() const { return calls_.doing(); }
  std::string judge() { return calls_.judge(); }
  // Precondition: the storage was opened.
  durable_storage& storage() { return *storage_; }

 private:
  script::opener opener();

  memory_env files_;
  crash_oracle oracle_;
  durable_storage* storage_ = nullptr;  // owned by the script
  script calls_;
};

}  // namespace troupe::storage
