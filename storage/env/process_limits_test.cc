#include "storage/env/process_limits.h"

#include <sched.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <thread>

#include <gtest/gtest.h>

namespace troupe {
namespace {

using file_texts = std::map<std::string, std::string>;

std::string root_with(const file_texts& files) {
  std::string root = testing::TempDir() + "cgroups";
  std::filesystem::remove_all(root);
  for (const auto& [path, text] : files) {
    std::filesystem::create_directories(std::filesystem::path(root + path).parent_path());
    std::ofstream(root + path) << text;
  }
  return root;
}

uint64_t memory_with(const file_texts& files) { return memory_of_process(root_with(files)); }

size_t cores_with(const file_texts& files) { return cores_of_process(root_with(files)); }

TEST(process_limits_test, the_least_memory_limit_of_a_cgroup_and_its_parents_holds) {
  EXPECT_EQ(memory_with({{"/proc/self/cgroup", "0::/a/b\n"},
                         {"/sys/fs/cgroup/a/b/memory.max", "max\n"},
                         {"/sys/fs/cgroup/a/memory.max", "7000\n"},
                         {"/sys/fs/cgroup/memory.max", "9000\n"}}),
            7000U);
  EXPECT_EQ(memory_with({{"/proc/self/cgroup", "5:cpu:/x\n4:memory:/docker/1\n"},
                         {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "5000\n"}}),
            5000U);
  EXPECT_GT(memory_with({{"/proc/self/cgroup", "junk"}}), 100U << 20);
}

TEST(process_limits_test, the_lower_of_memory_high_and_memory_max_holds) {
  for (const uint64_t high : {6000, 8000})
    EXPECT_EQ(memory_with({{"/proc/self/cgroup", "0::/a/b\n"},
                           {"/sys/fs/cgroup/a/b/memory.max", "7000\n"},
                           {"/sys/fs/cgroup/a/b/memory.high", "max\n"},
                           {"/sys/fs/cgroup/a/memory.high", std::to_string(high)}}),
              std::min<uint64_t>(high, 7000));
}

TEST(process_limits_test, the_least_quota_of_a_cgroup_and_its_parents_is_rounded_up) {
  const auto all = cores_with({});
  const auto with_parent = [](const char* quota) {
    return cores_with({{"/proc/self/cgroup", "0::/a/b\n"},
                       {"/sys/fs/cgroup/a/b/cpu.max", "max 100000\n"},
                       {"/sys/fs/cgroup/a/cpu.max", quota}});
  };
  EXPECT_EQ(with_parent("max 100000\n"), all);
  EXPECT_EQ(with_parent("50000 100000\n"), 1U);
  EXPECT_EQ(with_parent("150000 100000\n"), std::min<size_t>(all, 2));
}

TEST(process_limits_test, the_quota_of_the_first_version_of_cgroups_holds_too) {
  const auto with_quota = [](const char* quota) {
    return cores_with({{"/proc/self/cgroup", "4:cpu,cpuacct:/docker/1\n"},
                       {"/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", quota},
                       {"/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n"}});
  };
  EXPECT_EQ(with_quota("100000\n"), 1U);
  EXPECT_EQ(with_quota("-1\n"), cores_with({}));
}

TEST(process_limits_test, only_the_cores_of_the_affinity_mask_count) {
  std::jthread([] {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(::sched_getcpu(), &one);
    ASSERT_EQ(::sched_setaffinity(0, sizeof one, &one), 0);
    EXPECT_EQ(cores_with({}), 1U);
  }).join();
}

}  // namespace
}  // namespace troupe
