#include "tools/node/limits.h"

#include <gtest/gtest.h>

namespace troupe::tools {
namespace {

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
