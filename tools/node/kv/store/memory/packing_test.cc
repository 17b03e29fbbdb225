#include "tools/node/kv/store/memory/packing.h"

#include <random>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "tools/node/kv/store/collection.h"
#include "tools/node/kv/store/memory/memory_pages.h"
#include "tools/node/kv/types/sorted_set.h"

namespace troupe::kv {
namespace {

std::string sorted_set_of(int members, size_t padding) {
  memory_pages in;
  std::string_view none;
  sorted_set made(in, none);
  for (int i = 0; i < members; ++i)
    made.put(std::string(padding, 'm') + std::to_string(i), i * 7 % 5 - (i == 3 ? 9.1 : 0));
  auto value = new_collection(log_index(77));
  made.append_to(value);
  return value;
}

TEST(packing, makes_a_small_sorted_set_a_third_as_long) {
  const auto value = sorted_set_of(10, 7);
  std::string packed, buffer;
  ASSERT_TRUE(pack_sorted_set(value, packed));
  EXPECT_LT(packed.size(), value.size() / 3);
  EXPECT_EQ(unpacked_size(packed), value.size());
  EXPECT_EQ(unpack_sorted_set(packed, buffer), value);
}

TEST(packing, keeps_the_common_prefix_of_the_members_once) {
  std::string plain, prefixed, buffer;
  ASSERT_TRUE(pack_sorted_set(sorted_set_of(10, 0), plain));
  ASSERT_TRUE(pack_sorted_set(sorted_set_of(10, 50), prefixed));
  EXPECT_EQ(prefixed.size(), plain.size() + 50);
  EXPECT_EQ(unpack_sorted_set(prefixed, buffer), sorted_set_of(10, 50));
}

TEST(packing, leaves_pages_and_long_members_alone) {
  std::string packed;
  EXPECT_TRUE(pack_sorted_set(sorted_set_of(2, 118), packed));
  EXPECT_FALSE(pack_sorted_set(sorted_set_of(2, 119), packed));
  EXPECT_FALSE(pack_sorted_set(sorted_set_of(100, 0), packed));
}

// A snapshot may bring any bytes as a value.
TEST(packing, loses_nothing_of_any_value) {
  std::mt19937_64 random(1);
  std::string packed, buffer;
  for (int round = 0; round < 20'000; ++round) {
    auto value = sorted_set_of(round % 7, random() % 3);
    if (round % 10 == 0) value.resize(1 + random() % (value.size() + 20));
    value[random() % value.size()] = static_cast<char>(random() % (round % 2 == 0 ? 16 : 256));
    if (!pack_sorted_set(value, packed)) continue;
    ASSERT_EQ(unpack_sorted_set(packed, buffer), value) << round;
  }
}

}  // namespace
}  // namespace troupe::kv
