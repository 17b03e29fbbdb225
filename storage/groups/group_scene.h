// A host on a disk in memory, with steps for tests to arrange its groups and to end its process.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "storage/conformance/replay.h"
#include "storage/conformance/script.h"
#include "storage/env/files.h"
#include "storage/groups/test_host.h"
#include "storage/test_batches.h"

namespace troupe::storage {

inline testing::AssertionResult is_ok(const absl::Status& status) {
  return status.ok() ? testing::AssertionSuccess() : testing::AssertionFailure() << status;
}

inline testing::AssertionResult is_error(const absl::Status& status, absl::StatusCode code,
                                         const std::string& words) {
  if (status.code() == code && std::string(status.message()).find(words) != std::string::npos)
    return testing::AssertionSuccess();
  return testing::AssertionFailure() << status;
}

inline vote vote_in(uint64_t term) { return {leader_of(term), true}; }

class group_scene : public testing::Test {
 protected:
  group_scene() { trace_nothing(); }

  absl::Status try_start() {
    TROUPE_TRY_LET(host_, open_groups(*disk_, options_));
    return absl::OkStatus();
  }
  void start() { ASSERT_TRUE(is_ok(try_start())); }
  // Opens the group unless it is open.
  log_storage& log(const std::string& name, uint64_t incarnation = 77) {
    auto& files = open_[name];
    if (!files.log) files = host_->open(name, incarnation).value();
    return *files.log;
  }
  absl::Status try_append(const std::string& name, size_t bytes = 20) {
    auto& to = log(name);
    TROUPE_TRY(to.append({{batch_after(to.tail(), leader_of(1), 1, bytes)}}));
    return to.sync();
  }
  void append(const std::string& name, size_t bytes = 20) {
    ASSERT_TRUE(is_ok(try_append(name, bytes)));
  }
  void save_vote(const std::string& name, uint64_t term) {
    ASSERT_TRUE(is_ok(log(name).save_vote(vote_in(term))));
  }
  void commit() { ASSERT_TRUE(is_ok(host_->commit())); }
  void expect_group(const std::string& name, const vote& voted, uint64_t entries) {
    EXPECT_EQ(log(name).saved_vote(), voted) << name;
    EXPECT_EQ(log(name).tail().last.index.value, entries) << name;
    EXPECT_FALSE(log(name).lost()) << name;
  }

  void stop() {
    open_.clear();
    host_.reset();
  }
  // Ends the process and goes on with a copy of a disk, without its faults and limits.
  void switch_to(const memory_env& other) {
    auto copy = std::make_unique<memory_env>(other);
    disk_->power_off_at(1);
    stop();
    disk_ = std::move(copy);
  }
  void kill() { switch_to(*disk_); }
  void cut_power(uint64_t remains) {
    kill();
    disk_->crash(remains);
  }

  std::string content(const std::string& path) { return read_file(*disk_, path).value(); }
  void overwrite(const std::string& path, uint64_t offset, std::string_view bytes) {
    const auto to = disk_->open(path, open_mode::existing).value();
    ASSERT_TRUE(is_ok(to->write(offset, bytes)));
    ASSERT_TRUE(is_ok(to->sync()));
  }
  void rot(const std::string& path, uint64_t offset, uint64_t length = memory_sector_size) {
    overwrite(path, offset, std::string(length, '\xa5'));
  }

  group_storage_options options_ = tiny_host();
  std::unique_ptr<memory_env> disk_ = std::make_unique<memory_env>();
  std::shared_ptr<group_storage> host_;
  std::map<std::string, group_files> open_;
};

}  // namespace troupe::storage
