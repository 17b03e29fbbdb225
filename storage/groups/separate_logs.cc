// Each group's log is opened by the caller's function, and syncs by itself.
#include <atomic>
#include <mutex>

#include "storage/groups/group_logs.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

class separate_logs final : public group_logs {
 public:
  separate_logs(env& files, const group_storage_options& options)
      : files_(files), options_(options), free_(files.free_space(options.dir)) {}

  absl::StatusOr<std::shared_ptr<log_storage>> open(const std::string& dir, uint64_t) override {
    return options_.open_log(dir);
  }

  // A disk that reports that it is full has answered.
  absl::Status probe() override {
    const std::lock_guard guard(probing_);
    const auto touched = touch();
    free_ = files_.free_space(options_.dir);
    return absl::IsResourceExhausted(touched) ? absl::OkStatus() : touched;
  }

  group_storage::usage used() const override {
    const byte_count free(free_);
    return {0, byte_count(0), free, free < options_.segment};
  }

 private:
  absl::Status touch() {
    const auto path = options_.dir + "/probe";
    auto to = files_.open(path, open_mode::existing);
    if (absl::IsNotFound(to.status())) to = files_.open(path, open_mode::create);
    TROUPE_TRY(to.status());
    TROUPE_TRY((*to)->write(0, "probe"));
    return (*to)->sync();
  }

  env& files_;
  const group_storage_options options_;
  std::mutex probing_;
  std::atomic<uint64_t> free_;
};

}  // namespace

std::unique_ptr<group_logs> make_separate_logs(env& files, const group_storage_options& options) {
  return std::make_unique<separate_logs>(files, options);
}

}  // namespace troupe::storage
