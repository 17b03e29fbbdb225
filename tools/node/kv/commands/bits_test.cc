#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

using bits = machine_test;

const std::string too_long = "-ERR string exceeds maximum allowed size (33554432 bytes)\r\n";

TEST_P(bits, make_a_value_as_long_as_it_must_be) {
  EXPECT_EQ(say({"setbit", "s", "17", "1"}), ":0\r\n");
  EXPECT_EQ(m.run(op::get, {"s"}), std::string("$3\r\n\0\0\x40\r\n", 9));
  EXPECT_EQ(say({"setbit", "s", "17", "0"}), ":1\r\n");
  EXPECT_EQ(ask({"getbit", "s", "17"}), ":0\r\n");
  EXPECT_EQ(ask({"getbit", "s", "1000000"}), ":0\r\n");
}

TEST_P(bits, make_no_value_longer_than_any_may_be) {
  EXPECT_EQ(say({"setbit", "s", "268435455", "1"}), ":0\r\n");
  EXPECT_EQ(say({"setbit", "s", "268435456", "1"}), too_long);
  EXPECT_EQ(say({"bitfield", "s", "set", "u8", "268435449", "1"}), too_long);
  EXPECT_EQ(m.run(op::strlen, {"s"}), ":33554432\r\n");
}

TEST_P(bits, and_parts_of_a_long_value_change_alone) {
  std::string value(50'000, 'a');
  m.run(op::set, {"s", value});
  EXPECT_EQ(say({"setbit", "s", "320006", "1"}), ":0\r\n");
  EXPECT_EQ(ask({"getbit", "s", "320006"}), ":1\r\n");
  const std::string part(20'000, 'b');
  m.run(op::set_range, {"s", encode_number(10'000), part});
  value[40'000] = 'c';
  value.replace(10'000, part.size(), part);
  EXPECT_EQ(m.run(op::get, {"s"}), "$50000\r\n" + value + "\r\n");
  EXPECT_EQ(m.run(op::get_range, {"s", encode_number(29'998), encode_number(30'001)}),
            "$4\r\nbbaa\r\n");
}

TEST_P(bits, of_a_value_change_without_the_time_when_it_expires) {
  m.run(op::put, {"s", "a", encode_number(1000)});
  say({"setbit", "s", "0", "1"});
  say({"bitfield", "s", "incrby", "u8", "0", "1"});
  m.set_time(900);
  EXPECT_EQ(m.run(op::strlen, {"s"}), ":1\r\n");
  m.set_time(2000);
  EXPECT_EQ(m.run(op::strlen, {"s"}), ":0\r\n");
}

TEST_P(bits, are_counted_and_found_in_ranges_of_bytes_or_bits) {
  m.run(op::set, {"s", "foobar"});
  EXPECT_EQ(ask({"bitcount", "s"}), ":26\r\n");
  EXPECT_EQ(ask({"bitcount", "s", "1", "1"}), ":6\r\n");
  EXPECT_EQ(ask({"bitcount", "s", "5", "30", "bit"}), ":17\r\n");
  EXPECT_EQ(ask({"bitpos", "s", "1", "2", "-1", "bit"}), ":2\r\n");
  m.run(op::set, {"ones", "\xff\xff"});
  EXPECT_EQ(ask({"bitpos", "ones", "0"}), ":16\r\n");
  EXPECT_EQ(ask({"bitpos", "ones", "0", "0", "-1"}), ":-1\r\n");
}

TEST_P(bits, beyond_the_end_of_a_shorter_value_are_zeros) {
  m.run(op::mset, {"long", "abc", "short", "a"});
  EXPECT_EQ(say({"bitop", "and", "s", "long", "short"}), ":3\r\n");
  EXPECT_EQ(m.run(op::get, {"s"}), std::string("$3\r\na\0\0\r\n", 9));
  EXPECT_EQ(say({"bitop", "xor", "s", "short", "long"}), ":3\r\n");
  EXPECT_EQ(m.run(op::get, {"s"}), std::string("$3\r\n\0bc\r\n", 9));
  EXPECT_EQ(say({"bitop", "or", "s", "none"}), ":0\r\n");
  EXPECT_EQ(m.run(op::exists, {"s"}), ":0\r\n");
}

TEST_P(bits, are_numbers_that_overflow_as_the_client_says) {
  EXPECT_EQ(say({"bitfield", "s",      "incrby", "u2", "#1",  "5",        "overflow",
                 "sat",      "incrby", "u2",     "#1", "5",   "overflow", "fail",
                 "incrby",   "u2",     "#1",     "1",  "get", "u2",       "#1"}),
            "*4\r\n:1\r\n:3\r\n$-1\r\n:3\r\n");
  EXPECT_EQ(
      say({"bitfield", "s", "set", "i64", "3", "-9223372036854775808", "incrby", "i64", "3", "-1"}),
      "*2\r\n:-9223372036854775808\r\n:9223372036854775807\r\n");
}

TEST_P(bits, are_numbers_that_may_begin_in_a_value_and_end_behind_it) {
  m.run(op::set, {"s", "abc"});
  EXPECT_EQ(say({"bitfield", "s", "set", "u24", "#0", "6382179", "set", "u16", "16", "25444", "get",
                 "u8", "800"}),
            "*3\r\n:6382179\r\n:25344\r\n:0\r\n");
  EXPECT_EQ(m.run(op::get, {"s"}), "$4\r\nabcd\r\n");
  say({"bitfield", "s", "set", "u8", "#5", "102"});
  EXPECT_EQ(m.run(op::get, {"s"}), std::string("$6\r\nabcd\0f\r\n", 12));
}

INSTANTIATE_TEST_SUITE_P(on, bits, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
