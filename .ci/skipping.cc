// A case of each kind, for count_test.py.
#include <gtest/gtest.h>

TEST(sample, passes) {}
TEST(sample, skips) { GTEST_SKIP() << "there is no disk"; }
TEST(sample, DISABLED_is_off) {}
