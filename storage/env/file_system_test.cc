#include "storage/env/file_system.h"

#include <linux/magic.h>

#include <gtest/gtest.h>

namespace troupe::storage {
namespace {

TEST(file_system_test, only_those_where_locks_or_reservations_do_not_hold_have_a_fault) {
  EXPECT_EQ(file_system_fault(EXT4_SUPER_MAGIC, false), "");
  EXPECT_EQ(file_system_fault(XFS_SUPER_MAGIC, false), "");
  EXPECT_EQ(file_system_fault(BTRFS_SUPER_MAGIC, true), "");
  EXPECT_TRUE(file_system_fault(BTRFS_SUPER_MAGIC, false).starts_with("an overwrite"));
  EXPECT_TRUE(file_system_fault(NFS_SUPER_MAGIC, false).starts_with("a lock"));
}

}  // namespace
}  // namespace troupe::storage
