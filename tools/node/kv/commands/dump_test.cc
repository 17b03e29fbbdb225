#include <gtest/gtest.h>

#include "tools/node/kv/rdb/format.h"
#include "tools/node/kv/rdb/output.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class a_payload : public machine_test {
 protected:
  std::string dump(std::string_view key) {
    const auto reply = ask({"dump", key});
    const size_t start = reply.find('\n') + 1;
    return reply.substr(start, reply.size() - start - 2);
  }
  static std::string with_checksum(std::string payload) {
    payload.resize(payload.size() - 8);
    rdb::append_little_endian(rdb::checksum(payload), 8, payload);
    return payload;
  }
  void fill(int elements) {
    for (int i = 1; i <= elements; ++i) {
      const auto n = std::to_string(i);
      say({"append", "string", n});
      say({"rpush", "list", n});
      say({"sadd", "set", n});
      say({"hset", "hash", n, "v"});
      say({"zadd", "zset", n + ".1", n});
      say({"hsetex", "timed", "px", n + "00", "fields", "1", n, "v"});
      say({"hset", "timed", "f", n});
      say({"xadd", "stream", n + "-1", i % 3 == 0 ? n : "f", "v"});
    }
    say({"xgroup", "create", "stream", "g", "0"});
    say({"xreadgroup", "group", "g", "c", "count", "2", "streams", "stream", ">"});
    say({"xdel", "stream", "1-1"});
  }

  static constexpr const char* keys[] = {"string", "list",   "set",  "hash",
                                         "zset",   "stream", "timed"};
};

TEST_P(a_payload, restores_the_value_that_was_dumped) {
  fill(1000);
  for (const auto* key : keys) {
    const auto payload = dump(key);
    EXPECT_EQ(say({"restore", "copy", "0", payload, "replace"}), "+OK\r\n") << key;
    EXPECT_TRUE(dump("copy") == payload) << key;
  }
  EXPECT_EQ(ask({"dump", "missing"}), "$-1\r\n");
}

TEST_P(a_payload, replaces_a_key_and_its_time_only_when_asked_to) {
  say({"set", "k", "v"});
  const auto payload = dump("k");
  EXPECT_EQ(say({"restore", "k", "0", payload}), "-BUSYKEY Target key name already exists.\r\n");
  say({"restore", "k", "500", payload, "replace"});
  EXPECT_EQ(ask({"pttl", "k"}), ":500\r\n");
  say({"restore", "k", "500", payload, "replace", "absttl"});
  EXPECT_EQ(ask({"pttl", "k"}), ":499\r\n");
  say({"restore", "k", "0", payload, "replace"});
  EXPECT_EQ(ask({"pttl", "k"}), ":-1\r\n");
  EXPECT_EQ(say({"restore", "k", "1", payload, "replace", "absttl"}), "+OK\r\n");
  EXPECT_EQ(m.data().size(), 0U);
}

TEST_P(a_payload, keeps_the_deadlines_of_fields_from_version_2_on) {
  say({"hsetex", "h", "px", "100", "fields", "1", "a", "1"});
  say({"hsetex", "h", "px", "200", "fields", "1", "b", "2"});
  const auto payload = dump("h");
  m.set_time(151);
  say({"restore", "copy", "0", payload});
  EXPECT_EQ(ask({"hpttl", "copy", "fields", "2", "a", "b"}), "*2\r\n:-2\r\n:50\r\n");
  m.set_time(300);
  EXPECT_EQ(say({"restore", "copy", "500", payload}), "+OK\r\n");
  EXPECT_EQ(m.data().size(), 0U);
  m.set_version(version_1);
  EXPECT_EQ(say({"restore", "copy", "0", payload}),
            "-ERR Bad data format: not supported: a hash whose fields expire\r\n");
}

// The checksum is made anew, as a hostile client would.
TEST_P(a_payload, that_is_refused_changes_nothing_whichever_bit_is_flipped) {
  fill(4);
  for (const auto* key : keys) {
    const auto whole = dump(key);
    for (size_t bit = 0; bit < 8 * (whole.size() - 8); ++bit) {
      auto payload = whole;
      payload[bit / 8] = static_cast<char>(payload[bit / 8] ^ 1 << bit % 8);
      say({"set", "k", "old"});
      ASSERT_EQ(say({"restore", "k", "0", payload, "replace"}),
                "-ERR DUMP payload version or checksum are wrong\r\n");
      const auto reply = say({"restore", "k", "0", with_checksum(payload), "replace"});
      ASSERT_EQ(ask({"get", "k"}) == "$3\r\nold\r\n", reply != "+OK\r\n") << key << bit << reply;
    }
  }
}

TEST_P(a_payload, beyond_the_budget_changes_nothing) {
  for (int i = 0; i < 30; ++i) say({"rpush", "long", std::string(100'000, 'x')});
  say({"set", "k", "old"});
  const auto payload = dump("long");
  m.set_limits({.command_budget = node_limits::min_budget});
  EXPECT_EQ(say({"restore", "k", "0", payload, "replace"}), over_budget.reply());
  EXPECT_EQ(ask({"get", "k"}), "$3\r\nold\r\n");
  EXPECT_EQ(ask({"dump", "long"}), over_budget.reply());
}

INSTANTIATE_TEST_SUITE_P(both, a_payload, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
