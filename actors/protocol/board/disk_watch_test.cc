// Rules of what a node says about the files on its disk.
#include "actors/protocol/board/disk_watch.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

namespace troupe {
namespace {

namespace fs = std::filesystem;

class disk_watch_test : public testing::Test {
 protected:
  ~disk_watch_test() override { fs::remove_all(dir_); }

  void write(const std::string& name, size_t bytes) const {
    const fs::path path = fs::path(dir_) / name;
    fs::create_directories(path.parent_path());
    std::ofstream(path) << std::string(bytes, 'x');
  }

  const std::string dir_ = testing::TempDir() + "data";
};

TEST_F(disk_watch_test, each_file_counts_where_it_belongs) {
  write("identity", 100);
  write("log/1.segment", 1 << 20);
  write("log/1.segment-512.lost", 2 << 20);
  write("snapshots/9-1-1.snapshot", 3 << 20);
  write("snapshots/8-1-1.damaged", 4 << 20);
  write("snapshots/10-1-1.part", 5 << 20);
  write("machine/state/000007.sst", 6 << 20);
  const auto found = look_at_files(dir_);
  const auto about = [](byte_count bytes, uint64_t mib) {
    return bytes >= MiB(mib) && bytes < MiB(mib) + KiB(100).value;
  };
  EXPECT_TRUE(about(found.log, 1)) << found.log.value;
  EXPECT_TRUE(about(found.quarantined, 6)) << found.quarantined.value;
  EXPECT_TRUE(about(found.snapshots, 8)) << found.snapshots.value;
  EXPECT_TRUE(about(found.state, 6)) << found.state.value;
  EXPECT_GT(found.free, byte_count(0));
}

// As those of a checkpoint of the machine's database.
TEST_F(disk_watch_test, a_file_with_two_names_counts_once) {
  write("machine/state/000007.sst", 6 << 20);
  fs::create_directories(dir_ + "/machine/checkpoint");
  fs::create_hard_link(dir_ + "/machine/state/000007.sst", dir_ + "/machine/checkpoint/000007.sst");
  EXPECT_LT(look_at_files(dir_).state, MiB(7));
}

TEST_F(disk_watch_test, a_file_that_a_snapshot_links_is_state_while_the_machine_has_it) {
  write("snapshots/1-0.link", 6 << 20);
  fs::create_directories(dir_ + "/machine");
  fs::create_hard_link(dir_ + "/snapshots/1-0.link", dir_ + "/machine/000007.sst");
  EXPECT_EQ(look_at_files(dir_).snapshots, byte_count(0));
  EXPECT_GE(look_at_files(dir_).state, MiB(6));
  fs::remove(dir_ + "/machine/000007.sst");
  EXPECT_GE(look_at_files(dir_).snapshots, MiB(6));
}

TEST_F(disk_watch_test, a_file_system_without_a_size_is_not_full) {
  EXPECT_EQ(look_at_files("/proc/self/fdinfo").free, no_bound);
}

TEST_F(disk_watch_test, what_a_recovery_put_aside_is_not_the_log) {
  write("before-recovery/log/1.segment", 1 << 20);
  EXPECT_EQ(look_at_files(dir_).log, byte_count(0));
}

TEST_F(disk_watch_test, a_directory_that_is_gone_takes_no_room) {
  EXPECT_EQ(look_at_files(dir_), disk_use());
}

}  // namespace
}  // namespace troupe
