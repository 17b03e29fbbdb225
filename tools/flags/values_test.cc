#include "tools/flags/values.h"

#include <map>

#include <gtest/gtest.h>

#include "absl/time/time.h"
#include "tools/flags/address.h"

namespace troupe::tools {
namespace {

TEST(Values, SizesHaveTheUnitsOfRedisAndKubernetes) {
  const std::map<std::string, uint64_t> sizes = {{"0", 0},
                                                 {"0x10", 16},
                                                 {"512 B", 512},
                                                 {"64MiB", 64 << 20},
                                                 {"64mb", 64 << 20},
                                                 {" 64 MB ", 64 << 20},
                                                 {"64Mi", 64 << 20},
                                                 {"64M", 64'000'000},
                                                 {"1.5GiB", 3 << 29},
                                                 {"8 kb/s", 8192},
                                                 {"18446744073709551615", UINT64_MAX}};
  byte_size size;
  std::string why;
  for (const auto& [text, bytes] : sizes) {
    ASSERT_TRUE(AbslParseFlag(text, &size, &why)) << text;
    EXPECT_EQ(size.bytes.value, bytes) << text;
  }
  for (const auto* text : {"", "MiB", "-1mb", "1,5GiB", "1.000", "1 000", "64mbit", "1mb2",
                           "0.0001k", "16777216TiB", "18446744073709551616"})
    EXPECT_FALSE(AbslParseFlag(text, &size, &why)) << text;
}

TEST(Values, DurationsMayHaveSpacesAndWords) {
  for (const auto* text : {"2s", "2 s", "2\u00a0s", " 2S ", "2 sec", "2 seconds"})
    EXPECT_EQ(options::normalize_duration(text), "2s") << text;
  EXPECT_EQ(options::normalize_duration("1 min 1.5 ms"), "1m1.5ms");
  absl::Duration parsed;
  for (const auto* text : {"", "2", "1 5s", "1,5s", "s", "2 months", "2 m s"})
    EXPECT_FALSE(absl::ParseDuration(options::normalize_duration(text), &parsed)) << text;
}

TEST(Values, AHostAloneGetsTheDefaultPort) {
  EXPECT_EQ(complete_address(" db_1.example ").value(), "db_1.example:7101");
  EXPECT_EQ(complete_address("10.0.0.1", 6371).value(), "10.0.0.1:6371");
  for (const auto* text : {"::1", "[::1]"}) EXPECT_EQ(complete_address(text).value(), "[::1]:7101");
  EXPECT_EQ(complete_addresses("a, b:2 c,").value(),
            (std::vector<std::string>{"a:7101", "b:2", "c:7101"}));
}

TEST(Values, ACompleteAddressKeepsItsSpelling) {
  for (const auto* text : {"DB1:01", "[::1]:1", "::1:7101", "[fe80::1%eth0]:1", "0:1"})
    EXPECT_EQ(complete_address(text).value(), text);
}

TEST(Values, WhatCanNeverBeReachedIsNoAddress) {
  for (const auto* text : {"", ",", "7101", ":1", "a:", "a:0", "a:65536", "a:1:2", "http://a:1",
                           "a:1/", "a:1;b:2", "1=a:1", "me@a:1", "10.0.0.256", "10.0.0.1.7101"})
    EXPECT_FALSE(complete_addresses(text).ok()) << text;
}

}  // namespace
}  // namespace troupe::tools
