#include "actors/operations/service/startup.h"

#include <sys/resource.h>

#include <gtest/gtest.h>

namespace troupe::service {
namespace {

TEST(startup_test, a_start_may_open_as_many_files_as_the_system_allows) {
  rlimit files{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
  files.rlim_cur = files.rlim_max / 2;
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &files), 0);
  const startup starting;
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
  EXPECT_EQ(files.rlim_cur, files.rlim_max);
}

}  // namespace
}  // namespace troupe::service
