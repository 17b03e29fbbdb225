// The options and fields of Redis 7.2 and 7.4. Transactions and scripts put their replies into the
// log, so version 2 keeps its own.
#include <string>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class only_version_3 : public machine_test {
 protected:
  // The reply of a read in a transaction of an old log.
  std::string in_version_2(const std::vector<std::string>& words) {
    m.set_version(version_2);
    return m.transaction({words}).substr(std::string_view("*1\r\n").size());
  }
};

TEST_P(only_version_3, reads_the_last_entry_of_a_stream) {
  EXPECT_EQ(ask({"xread", "streams", "s", "+"}), "*-1\r\n");
  for (const auto* id : {"1", "2", "3"}) say({"xadd", "s", id, "f", "v"});
  say({"xdel", "s", "3"});
  EXPECT_EQ(ask({"xread", "streams", "s", "+"}), ask({"xread", "streams", "s", "1"}));
  EXPECT_TRUE(in_version_2({"xread", "streams", "s", "+"}).starts_with("-ERR Invalid stream ID"));
}

TEST_P(only_version_3, has_a_rank_with_its_score) {
  say({"zadd", "z", "1.5", "a", "2", "b"});
  EXPECT_EQ(ask({"zrevrank", "z", "a", "withscore"}), "&2\r\n:1\r\n,1.5\r\n");
  EXPECT_EQ(ask({"zrank", "z", "c", "withscore"}), "*-1\r\n");
  EXPECT_EQ(ask({"zrank", "z", "a", "other"}), "-ERR syntax error\r\n");
  EXPECT_TRUE(in_version_2({"zrank", "z", "a", "withscore"}).starts_with("-ERR wrong number"));
}

TEST_P(only_version_3, scans_a_hash_without_values) {
  say({"hset", "h", "f", "v", "g", "w"});
  EXPECT_EQ(ask({"hscan", "h", "0", "novalues", "match", "f"}),
            "*2\r\n$1\r\n0\r\n*1\r\n$1\r\nf\r\n");
  EXPECT_EQ(in_version_2({"hscan", "h", "0", "novalues"}), "-ERR syntax error\r\n");
}

TEST_P(only_version_3, tells_when_a_consumer_was_active) {
  say({"xadd", "s", "1", "f", "v"});
  say({"xgroup", "create", "s", "g", "0"});
  say({"xreadgroup", "group", "g", "c", "streams", "s", ">"});
  m.set_time(8);
  const auto info = [&] {
    return ask({"xinfo", "stream", "s", "full"}) + ask({"xinfo", "consumers", "s", "g"});
  };
  EXPECT_NE(info().find("active-time\r\n:1\r\n"), std::string::npos);
  EXPECT_TRUE(info().ends_with("inactive\r\n:7\r\n"));
  EXPECT_FALSE(in_version_2({"xinfo", "stream", "s", "full"}).contains("active"));
  EXPECT_FALSE(in_version_2({"xinfo", "consumers", "s", "g"}).contains("active"));
}

INSTANTIATE_TEST_SUITE_P(on, only_version_3, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
