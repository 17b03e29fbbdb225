#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

using texts = machine_test;

TEST_P(texts, take_numbers_with_a_fraction_and_expire_when_they_did) {
  m.run(op::put, {"n", "10.50", encode_number(1000)});
  EXPECT_EQ(say({"incrbyfloat", "n", "0.1"}), "$4\r\n10.6\r\n");
  EXPECT_EQ(say({"incrbyfloat", "n", "-5.0e1"}), "$5\r\n-39.4\r\n");
  m.set_time(2000);
  EXPECT_EQ(say({"incrbyfloat", "n", "3"}), "$1\r\n3\r\n");
}

TEST_P(texts, have_a_longest_common_subsequence) {
  m.run(op::mset, {"a", "ohmytext", "b", "mynewtext"});
  EXPECT_EQ(ask({"lcs", "a", "b"}), "$6\r\nmytext\r\n");
  EXPECT_EQ(ask({"lcs", "a", "b", "len"}), ":6\r\n");
  EXPECT_EQ(ask({"lcs", "a", "b", "idx", "minmatchlen", "4", "withmatchlen"}),
            "%2\r\n$7\r\nmatches\r\n*1\r\n*3\r\n*2\r\n:4\r\n:7\r\n*2\r\n:5\r\n:8\r\n:4\r\n"
            "$3\r\nlen\r\n:6\r\n");
}

TEST_P(texts, that_take_too_long_to_compare_are_refused) {
  const std::string half(8 << 10, 'x');
  m.run(op::mset, {"a", half, "b", half + "x"});
  EXPECT_EQ(ask({"lcs", "a", "a", "len"}), ":8192\r\n");
  EXPECT_EQ(ask({"lcs", "a", "b"}),
            "-ERR the product of the strings' lengths is larger than 67108864\r\n");
}

INSTANTIATE_TEST_SUITE_P(on, texts, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
