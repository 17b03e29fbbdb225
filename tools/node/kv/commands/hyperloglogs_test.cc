#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class hyperloglogs : public machine_test {
 protected:
  void add(const std::string& key, int first, int end, int at_once) {
    for (int i = first; i < end; i += at_once) {
      std::vector<std::string> words{"pfadd", key};
      for (int j = i; j < i + at_once; ++j) words.push_back(std::to_string(j));
      m.command(words);
    }
  }
  static std::string header(char encoding) {
    return std::string("HYLL") + encoding + std::string(10, '\0') + '\x80';
  }
};

TEST_P(hyperloglogs, are_sparse_until_that_is_long) {
  EXPECT_EQ(say({"pfadd", "h"}), ":1\r\n");
  EXPECT_EQ(m.command({"get", "h"}), "$18\r\n" + header(1) + "\x7f\xff\r\n");
  add("h", 0, 10, 5);
  EXPECT_EQ(say({"pfadd", "h", "3"}), ":0\r\n");
  EXPECT_EQ(ask({"pfcount", "h"}), ":10\r\n");
  add("h", 0, 100'000, 1000);
  EXPECT_EQ(m.command({"strlen", "h"}), ":12304\r\n");
  EXPECT_NEAR(std::stoi(ask({"pfcount", "h"}).substr(1)), 100'000, 2000);
}

TEST_P(hyperloglogs, have_the_same_bytes_however_the_elements_came) {
  add("singly", 0, 5000, 1);
  add("a", 0, 1000, 1000);
  add("b", 1000, 5000, 100);
  say({"pfmerge", "merged", "a", "b"});
  EXPECT_TRUE(m.command({"get", "singly"}) == m.command({"get", "merged"}));
  EXPECT_EQ(ask({"pfcount", "a", "b"}), ask({"pfcount", "singly"}));
}

TEST_P(hyperloglogs, use_a_cached_count_until_they_change_and_keep_their_expiry) {
  std::string dense = header(0) + std::string(12'288, '\0');
  dense[8] = 42;
  dense[15] = 0;
  m.command({"set", "h", dense, "px", "500"});
  EXPECT_EQ(ask({"pfcount", "h"}), ":42\r\n");
  say({"pfadd", "h", "a"});
  EXPECT_EQ(ask({"pfcount", "h"}), ":1\r\n");
  say({"pfmerge", "h"});
  EXPECT_EQ(m.command({"pttl", "h"}), ":500\r\n");
}

TEST_P(hyperloglogs, that_are_corrupt_are_refused) {
  for (const std::string& runs : std::vector<std::string>{
           "", "\x7f", "\x7f\xfe", "\x7f\xfe\x83", "\x7f\xff\x80", std::string(1 << 20, '\x7f')}) {
    m.command({"set", "h", header(1) + runs});
    for (const auto& reply :
         {ask({"pfcount", "h"}), say({"pfadd", "h", "a"}), say({"pfmerge", "other", "h"})})
      EXPECT_EQ(reply, "-INVALIDOBJ Corrupted HLL object detected\r\n");
  }
  for (const auto& value : {std::string("HYLL"), header(0), header(2)}) {
    m.command({"set", "h", value});
    EXPECT_EQ(say({"pfadd", "h"}), "-WRONGTYPE Key is not a valid HyperLogLog string value.\r\n");
  }
  m.command({"set", "h", header(0) + std::string(12'288, '\xff')});
  EXPECT_EQ(ask({"pfcount", "h"}), ":9223372036854775807\r\n");
}

INSTANTIATE_TEST_SUITE_P(on, hyperloglogs, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
