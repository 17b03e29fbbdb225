#include "tools/node/limits.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

namespace troupe::tools {
namespace {

uint64_t memory_with(const std::map<std::string, std::string>& files) {
  const std::string root = testing::TempDir() + "root";
  std::filesystem::remove_all(root);
  for (const auto& [path, text] : files) {
    std::filesystem::create_directories(std::filesystem::path(root + path).parent_path());
    std::ofstream(root + path) << text;
  }
  return memory_of_process(root);
}

TEST(limits, the_least_limit_of_a_cgroup_and_its_parents_holds) {
  EXPECT_EQ(memory_with({{"/proc/self/cgroup", "0::/a/b\n"},
                         {"/sys/fs/cgroup/a/b/memory.max", "max\n"},
                         {"/sys/fs/cgroup/a/memory.max", "7000\n"},
                         {"/sys/fs/cgroup/memory.max", "9000\n"}}),
            7000u);
  EXPECT_EQ(memory_with({{"/proc/self/cgroup", "5:cpu:/x\n4:memory:/docker/1\n"},
                         {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "5000\n"}}),
            5000u);
  EXPECT_GT(memory_with({{"/proc/self/cgroup", "junk"}}), 100u << 20);
}

TEST(limits, the_lower_of_memory_high_and_memory_max_holds) {
  for (const uint64_t high : {6000, 8000})
    EXPECT_EQ(memory_with({{"/proc/self/cgroup", "0::/a/b\n"},
                           {"/sys/fs/cgroup/a/b/memory.max", "7000\n"},
                           {"/sys/fs/cgroup/a/b/memory.high", "max\n"},
                           {"/sys/fs/cgroup/a/memory.high", std::to_string(high)}}),
              std::min<uint64_t>(high, 7000));
}

TEST(limits, the_defaults_leave_memory_for_a_command_and_for_the_rest_of_the_node) {
  for (const uint64_t mib : {64, 512, 1024, 8192, 1 << 20}) {
    const auto limits = default_limits(mib << 20, /*on_rocksdb=*/false);
    EXPECT_GT(limits.maxmemory, 0u);
    EXPECT_LT(limits.maxmemory + 2 * limits.command_budget, (mib << 20) / 3 * 2) << mib;
  }
  EXPECT_EQ(default_limits(uint64_t{8} << 30, /*on_rocksdb=*/true), kv::node_limits());
}

}  // namespace
}  // namespace troupe::tools
