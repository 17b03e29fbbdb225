// A group's log behind the journal keeps the contract of log_storage.h, power cuts included.
#include "storage/conformance/replay.h"
#include "storage/groups/test_host.h"
#include "storage/log_storage_conformance.h"
#include "storage/log_storage_power_cut.h"

namespace troupe::storage {
namespace {

absl::StatusOr<std::shared_ptr<log_storage>> open_only_group(env& files) {
  TROUPE_TRY_LET(auto host, open_groups(files, tiny_host()));
  return committing_log::open(std::move(host), "only");
}

// Each reopening follows a kill, so the log comes from the journal.
class killed_host final : public storage_host {
 public:
  killed_host() { reopen(); }
  log_storage& storage() override { return *log_; }
  void reopen() override {
    auto left = std::make_unique<memory_env>(*files_);
    log_.reset();
    files_ = std::move(left);
    auto opened = open_only_group(*files_);
    ASSERT_TRUE(opened.ok()) << opened.status();
    log_ = *std::move(opened);
  }

 private:
  std::unique_ptr<memory_env> files_ = std::make_unique<memory_env>();
  std::shared_ptr<log_storage> log_;
};

class journal_power_host final : public power_host {
 public:
  journal_power_host() { replayed("TROUPE_CUT"); }
  absl::StatusOr<std::shared_ptr<log_storage>> open() override { return open_only_group(files_); }
  bool cut_power_at(uint64_t n) override {
    files_.power_off_at(n);
    return true;
  }
  bool power_is_off() const override { return files_.power_is_off(); }
  void restore_power(uint64_t remains) override { files_.crash(remains); }

 private:
  memory_env files_;
};

std::unique_ptr<storage_host> killed() { return std::make_unique<killed_host>(); }
std::unique_ptr<power_host> powered() { return std::make_unique<journal_power_host>(); }

INSTANTIATE_TEST_SUITE_P(journaled, log_storage_conformance, testing::Values(killed));
INSTANTIATE_TEST_SUITE_P(journaled, log_storage_power_cut, testing::Values(powered));

}  // namespace
}  // namespace troupe::storage
