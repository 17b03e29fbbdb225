// A group_storage without a disk, for tests and benchmarks.
#include <mutex>
#include <utility>

#include "storage/groups/group_claims.h"
#include "storage/groups/group_storage.h"
#include "storage/memory_storage.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

class memory_groups final : public group_storage,
                            public std::enable_shared_from_this<memory_groups> {
 public:
  explicit memory_groups(snapshot_store_maker make_snapshots)
      : make_snapshots_(std::move(make_snapshots)) {}

  absl::StatusOr<std::map<std::string, std::string>> catalog() override {
    const std::lock_guard guard(mutex_);
    return records_;
  }

  absl::Status put(const std::string& name, std::string_view record) override {
    TROUPE_TRY(check_group_name(name));
    const std::lock_guard guard(mutex_);
    records_[name] = record;
    return absl::OkStatus();
  }

  absl::StatusOr<group_files> open(const std::string& name, uint64_t incarnation) override {
    TROUPE_TRY_LET(auto claim, claims_.take(name));
    TROUPE_TRY_LET(auto snapshots, make_snapshots_());
    const auto held = std::make_shared<holder>(holder{shared_from_this(), std::move(claim)});
    const std::lock_guard guard(mutex_);
    return group_files{{held, &logs_.try_emplace(name, incarnation).first->second},
                       std::move(snapshots)};
  }

  absl::Status erase(const std::string& name) override {
    TROUPE_TRY_LET(const auto claim, claims_.take(name));
    const std::lock_guard guard(mutex_);
    logs_.erase(name);
    return absl::OkStatus();
  }

  bool defers_syncs() const override { return false; }
  absl::Status commit() override { return absl::OkStatus(); }
  absl::Status probe() override { return absl::OkStatus(); }
  bool wants_checkpoint() const override { return false; }
  absl::Status checkpoint() override { return absl::OkStatus(); }
  usage used() const override { return {0, byte_count(0), no_bound, false}; }

 private:
  // The claim is released before its host.
  struct holder {
    std::shared_ptr<group_storage> host;
    std::shared_ptr<void> claim;
  };

  const snapshot_store_maker make_snapshots_;
  group_claims claims_;
  std::mutex mutex_;
  std::map<std::string, std::string> records_;
  std::map<std::string, memory_storage> logs_;
};

}  // namespace

std::shared_ptr<group_storage> groups_in_memory() {
  return groups_in_memory_with([] { return std::shared_ptr<snapshot_store>(); });
}

std::shared_ptr<group_storage> groups_in_memory_with(snapshot_store_maker make_snapshots) {
  return std::make_shared<memory_groups>(std::move(make_snapshots));
}

}  // namespace troupe::storage
