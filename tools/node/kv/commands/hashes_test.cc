#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

using hashes = machine_test;

TEST_P(hashes, keep_fields_in_the_order_in_which_they_came) {
  EXPECT_EQ(say({"hset", "h", "name", "Ann", "age", "7"}), ":2\r\n");
  EXPECT_EQ(say({"hset", "h", "age", "8", "city", "Ulm"}), ":1\r\n");
  EXPECT_EQ(ask({"hkeys", "h"}), "*3\r\n$4\r\nname\r\n$3\r\nage\r\n$4\r\ncity\r\n");
  EXPECT_EQ(ask({"hgetall", "none"}), "%0\r\n");
}

TEST_P(hashes, vanish_with_their_last_field) {
  say({"hset", "h", "a", "1", "b", "2"});
  EXPECT_EQ(say({"hdel", "h", "a", "b", "c"}), ":2\r\n");
  EXPECT_EQ(m.run(op::exists, {"h"}), ":0\r\n");
}

TEST_P(hashes, take_no_string_commands_and_strings_none_of_theirs) {
  const std::string refused =
      "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";
  say({"hset", "h", "a", "1"});
  m.run(op::set, {"s", "1"});
  EXPECT_EQ(ask({"hget", "s", "a"}), refused);
  EXPECT_EQ(say({"hset", "s", "a", "1"}), refused);
  EXPECT_EQ(m.run(op::get, {"h"}), refused);
  EXPECT_EQ(m.run(op::append, {"h", "x"}), refused);
  EXPECT_EQ(m.run(op::mget, {"h", "s"}), "*2\r\n$-1\r\n$1\r\n1\r\n");
  EXPECT_EQ(m.run(op::set, {"h", "1"}), "+OK\r\n");
  EXPECT_EQ(m.run(op::get, {"h"}), "$1\r\n1\r\n");
}

TEST_P(hashes, of_any_size_are_scanned_once) {
  for (int i = 0; i < 5000; ++i) say({"hset", "h", std::to_string(i), "v"});
  EXPECT_EQ(ask({"hlen", "h"}), ":5000\r\n");
  std::string cursor = "0";
  size_t fields = 0, pages = 0;
  do {
    const auto page = ask({"hscan", "h", cursor, "count", "100"});
    const size_t begin = page.find("\r\n", 4) + 2;
    cursor = page.substr(begin, page.find("\r\n", begin) - begin);
    fields += std::stoi(page.substr(page.find('*', begin) + 1)) / 2;
    ++pages;
  } while (cursor != "0");
  EXPECT_EQ(fields, 5000u);
  EXPECT_GE(pages, 49u);
}

// The pages of what is replaced, removed or expires are freed a little later.
TEST_P(hashes, leave_no_pages_behind) {
  const auto fill = [&](const std::string& key) {
    for (int i = 0; i < 1000; ++i) say({"hset", key, std::to_string(i), "some value"});
  };
  for (const auto* key : {"deleted", "replaced", "expired"}) fill(key);
  m.run(op::expire, {"expired", encode_number(5)});
  m.run(op::del, {"deleted"});
  m.run(op::set, {"replaced", "x"});
  EXPECT_GT(m.pages_in_use(), 0u);
  m.set_time(1000);
  EXPECT_EQ(m.pages_in_use(), 0u);
  fill("again");
  m.run(op::flush_all, {});
  EXPECT_EQ(m.pages_in_use(), 0u);
}

INSTANTIATE_TEST_SUITE_P(on, hashes, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
