#include <random>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"
#include "tools/node/resp/writer.h"

namespace troupe::kv {
namespace {

using sorted_sets = machine_test;

TEST_P(sorted_sets, are_in_the_order_of_scores_and_then_members) {
  EXPECT_EQ(say({"zadd", "z", "2", "b", "10", "a", "2", "a2", "-inf", "z"}), ":4\r\n");
  EXPECT_EQ(ask({"zrange", "z", "0", "-1"}), "*4\r\n$1\r\nz\r\n$2\r\na2\r\n$1\r\nb\r\n$1\r\na\r\n");
  EXPECT_EQ(say({"zadd", "z", "11", "z"}), ":0\r\n");
  EXPECT_EQ(ask({"zrank", "z", "z"}), ":3\r\n");
  EXPECT_EQ(ask({"zrange", "z", "0", "0", "rev", "withscores"}), "^1\r\n$1\r\nz\r\n,11\r\n");
}

TEST_P(sorted_sets, change_only_where_the_options_allow_it) {
  say({"zadd", "z", "5", "a"});
  EXPECT_EQ(say({"zadd", "z", "gt", "ch", "4", "a", "1", "b"}), ":1\r\n");
  EXPECT_EQ(say({"zadd", "z", "xx", "ch", "4", "a", "1", "c"}), ":1\r\n");
  EXPECT_EQ(say({"zadd", "z", "nx", "incr", "4", "a"}), "$-1\r\n");
  EXPECT_EQ(say({"zincrby", "z", "0.5", "a"}), ",4.5\r\n");
  say({"zadd", "z", "inf", "a"});
  EXPECT_EQ(say({"zincrby", "z", "-inf", "a"}), "-ERR resulting score is not a number (NaN)\r\n");
  EXPECT_EQ(ask({"zmscore", "z", "a", "b", "c"}), "&3\r\n,inf\r\n,1\r\n$-1\r\n");
}

TEST_P(sorted_sets, of_any_size_have_ranges_from_both_ends) {
  for (int i = 0; i < 3000; i += 2) {
    const auto score = std::to_string(i / 2), even = std::to_string(i), odd = std::to_string(i + 1);
    say({"zadd", "z", score, even, score, odd});
  }
  EXPECT_EQ(ask({"zcount", "z", "(10", "20"}), ":20\r\n");
  EXPECT_EQ(ask({"zrangebyscore", "z", "1000", "+inf", "limit", "1", "2"}),
            "*2\r\n$4\r\n2001\r\n$4\r\n2002\r\n");
  EXPECT_EQ(ask({"zrevrangebyscore", "z", "1000", "-inf", "limit", "1", "2"}),
            "*2\r\n$4\r\n2000\r\n$4\r\n1999\r\n");
  EXPECT_EQ(say({"zremrangebyrank", "z", "10", "-11"}), ":2980\r\n");
  EXPECT_EQ(ask({"zrevrank", "z", "0"}), ":19\r\n");
}

TEST_P(sorted_sets, have_lexical_ranges_where_all_scores_are_equal) {
  say({"zadd", "z", "0", "", "0", "a", "0", "ab", "0", "b"});
  EXPECT_EQ(ask({"zlexcount", "z", "-", "+"}), ":4\r\n");
  EXPECT_EQ(ask({"zlexcount", "z", "(", "(b"}), ":2\r\n");
  EXPECT_EQ(ask({"zrangebylex", "z", "(a", "[b"}), "*2\r\n$2\r\nab\r\n$1\r\nb\r\n");
  EXPECT_EQ(ask({"zrangebylex", "z", "+", "-"}), "*0\r\n");
}

TEST_P(sorted_sets, take_a_limit_without_an_end_for_ranks_and_ignore_it) {
  say({"zadd", "z", "1", "a"});
  EXPECT_EQ(ask({"zrange", "z", "0", "-1", "limit", "-1", "-1"}), "*1\r\n$1\r\na\r\n");
}

TEST_P(sorted_sets, are_joined_with_plain_ones) {
  say({"sadd", "s", "a", "b"});
  say({"zadd", "z", "5", "b", "7", "c"});
  EXPECT_EQ(ask({"zunion", "2", "s", "z", "weights", "2", "1", "withscores"}),
            "^3\r\n$1\r\na\r\n,2\r\n$1\r\nb\r\n,7\r\n$1\r\nc\r\n,7\r\n");
  EXPECT_EQ(ask({"zinter", "2", "z", "s", "aggregate", "max"}), "*1\r\n$1\r\nb\r\n");
  EXPECT_EQ(say({"zdiffstore", "s", "2", "z", "s"}), ":1\r\n");
  EXPECT_EQ(m.run(op::type, {"s"}), "+zset\r\n");
}

TEST_P(sorted_sets, never_wait_for_members) {
  const std::string one = "&3\r\n$1\r\nz\r\n$1\r\na\r\n,1\r\n";
  say({"zadd", "z", "1", "a", "2", "b"});
  EXPECT_EQ(say({"bzpopmin", "none", "z", "0"}), one);
  EXPECT_EQ(say({"bzmpop", "0", "1", "z", "max", "count", "9"}),
            "&2\r\n$1\r\nz\r\n*1\r\n&2\r\n$1\r\nb\r\n,2\r\n");
  EXPECT_EQ(say({"bzpopmin", "none", "z", "0"}), "*-1\r\n");
  EXPECT_EQ(m.run(op::exists, {"z"}), ":0\r\n");
}

// Every node makes the reply of a write.
TEST_P(sorted_sets, keep_what_is_too_long_for_a_reply) {
  const std::string long_name(40'000, 'x');
  say({"zadd", "z", "1", long_name, "2", long_name + "y"});
  EXPECT_EQ(say({"zpopmin", "z", "2"}), too_long_to_return.reply());
  EXPECT_EQ(ask({"zcard", "z"}), ":2\r\n");
  EXPECT_TRUE(say({"zpopmax", "z"}).starts_with("&2\r\n$40001\r\n"));
}

TEST_P(sorted_sets, leave_no_pages_behind) {
  std::mt19937 random(7);
  const auto below = [&](int n) { return std::to_string(random() % n); };
  const auto key = [&] { return "z" + below(4); };
  for (int i = 0; i < 300; ++i) {
    std::vector<std::string> words{"zadd", key()};
    for (int n = 0; n < 20; ++n) words.insert(words.end(), {below(1000), below(2000)});
    say({words.begin(), words.end()});
    if (i % 10 == 0) say({"zunionstore", key(), "2", key(), key()});
    if (i % 20 == 0) say({"zremrangebyscore", key(), below(1000), below(1000)});
    if (i % 30 == 0) say({"zrangestore", key(), key(), below(1000), below(2000)});
    say({"zpopmax", key(), below(20)});
    say({"zrem", key(), below(2000)});
  }
  EXPECT_GT(m.pages_in_use(), 0u);
  say({"zremrangebyrank", "z0", "0", "-1"});
  say({"zinterstore", "z1", "2", "z1", "none"});
  m.run(op::del, {"z2", "z3"});
  EXPECT_EQ(m.pages_in_use(), 0u);
}

INSTANTIATE_TEST_SUITE_P(on, sorted_sets, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
