#include "storage/env/background_closer.h"

#include <atomic>
#include <functional>
#include <latch>
#include <optional>
#include <utility>

#include <gtest/gtest.h>

namespace troupe::storage {
namespace {

class observed_file final : public file {
 public:
  explicit observed_file(std::function<void()> on_close)
      : file("removed"), on_close_(std::move(on_close)) {}
  ~observed_file() override { on_close_(); }

  absl::Status write(uint64_t /*offset*/, std::string_view /*bytes*/) override { return {}; }
  absl::StatusOr<std::string> read(uint64_t /*offset*/, uint64_t /*length*/) override { return ""; }
  absl::StatusOr<uint64_t> size() override { return 0; }
  absl::Status truncate(uint64_t /*size*/) override { return {}; }
  absl::Status allocate(uint64_t /*size*/) override { return {}; }
  absl::Status sync() override { return {}; }

 private:
  const std::function<void()> on_close_;
};

// Its disk frees nothing for another thread until finish().
class background_closer_test : public testing::Test {
 protected:
  static constexpr uint64_t max_bytes = 1000;

  void close(uint64_t bytes) {
    const auto on_close = [this, caller = std::this_thread::get_id()] {
      if (std::this_thread::get_id() == caller) {
        ++closed_by_caller_;
      } else {
        disk_.wait();
        ++closed_in_background_;
      }
    };
    closer_->close(std::make_unique<observed_file>(on_close), bytes,
                   max_bytes * background_closer::free_space_divisor);
  }
  void finish() {
    disk_.count_down();
    closer_.reset();
  }

  std::latch disk_{1};
  std::atomic<size_t> closed_by_caller_ = 0, closed_in_background_ = 0;
  std::optional<background_closer> closer_{std::in_place};
};

TEST_F(background_closer_test, a_caller_waits_for_a_slow_disk_only_beyond_the_bound_on_files) {
  for (size_t i = 0; i < background_closer::max_files + 2; ++i) close(1);
  EXPECT_EQ(closed_by_caller_, 2);
  finish();
  EXPECT_EQ(closed_in_background_, background_closer::max_files);
}

TEST_F(background_closer_test, space_that_the_disk_may_need_is_freed_at_once) {
  close(max_bytes - 1);
  close(2);
  EXPECT_EQ(closed_by_caller_, 1);
  close(1);
  finish();
  EXPECT_EQ(closed_in_background_, 2);
}

TEST(background_closer_restart_test, a_file_is_closed_whether_or_not_the_last_thread_has_ended) {
  std::atomic<int> closed = 0;
  background_closer closer;
  const auto count = [&] {
    ++closed;
    closed.notify_one();
  };
  for (int i = 0; i < 100; ++i) {
    closer.close(std::make_unique<observed_file>(count), 1, UINT64_MAX);
    closed.wait(i);
  }
  EXPECT_EQ(closed, 100);
}

}  // namespace
}  // namespace troupe::storage
