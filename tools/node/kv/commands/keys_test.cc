#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

using keys_of_every_type = machine_test;

TEST_P(keys_of_every_type, keep_value_and_time_under_a_new_name) {
  for (int i = 0; i < 1000; ++i) say({"hset", "h", std::to_string(i), "v"});
  m.run(op::expire, {"h", encode_number(500)});
  EXPECT_EQ(say({"rename", "h", "new"}), "+OK\r\n");
  EXPECT_EQ(ask({"hlen", "new"}), ":1000\r\n");
  EXPECT_EQ(m.run(op::ttl, {"new"}), ":500\r\n");
  EXPECT_EQ(say({"rename", "h", "new"}), "-ERR no such key\r\n");
  m.run(op::del, {"new"});
  EXPECT_EQ(m.pages_in_use(), 0u);
}

TEST_P(keys_of_every_type, share_nothing_with_a_copy) {
  for (int i = 0; i < 1000; ++i) say({"hset", "h", std::to_string(i), "v"});
  EXPECT_EQ(say({"copy", "h", "copy"}), ":1\r\n");
  say({"hset", "copy", "7", "new"});
  EXPECT_EQ(ask({"hget", "h", "7"}), "$1\r\nv\r\n");
  m.run(op::del, {"h"});
  EXPECT_EQ(ask({"hget", "copy", "8"}), "$1\r\nv\r\n");
  EXPECT_EQ(say({"copy", "copy", "copy"}), "-ERR source and destination objects are the same\r\n");
  m.run(op::del, {"copy"});
  EXPECT_EQ(m.pages_in_use(), 0u);
}

// Else a client that watches the second key would not notice that it has the value of the first.
TEST_P(keys_of_every_type, change_for_those_who_watch_them) {
  say({"hset", "a", "f", "1"});
  say({"hset", "b", "f", "2"});
  const auto before = m.run(op::fingerprints, {"b"});
  say({"rename", "a", "b"});
  EXPECT_NE(m.run(op::fingerprints, {"b"}), before);
  const auto renamed = m.run(op::fingerprints, {"b"});
  say({"hset", "b", "f", "1"});
  EXPECT_NE(m.run(op::fingerprints, {"b"}), renamed);
}

TEST_P(keys_of_every_type, are_found_at_random) {
  EXPECT_EQ(ask({"randomkey"}), "$-1\r\n");
  for (const auto* key : {"a", "b", "c"}) m.run(op::set, {key, "x"});
  std::set<std::string> seen;
  for (int i = 0; i < 200; ++i) seen.insert(ask({"randomkey"}));
  EXPECT_EQ(seen.size(), 3u);
}

INSTANTIATE_TEST_SUITE_P(on, keys_of_every_type, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
