#include <random>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"
#include "tools/node/resp/writer.h"

namespace troupe::kv {
namespace {

class lists : public machine_test {
 protected:
  // The elements, each with a space after it.
  std::string elements(const std::string& key) {
    const auto reply = ask({"lrange", key, "0", "-1"});
    std::string all;
    for (size_t at = reply.find("\r\n") + 2; at < reply.size();) {
      const size_t begin = reply.find("\r\n", at) + 2, size = std::stoul(reply.substr(at + 1));
      all += reply.substr(begin, size) + " ";
      at = begin + size + 2;
    }
    return all;
  }
};

TEST_P(lists, grow_and_shrink_at_both_ends) {
  EXPECT_EQ(say({"rpush", "l", "c", "d"}), ":2\r\n");
  EXPECT_EQ(say({"lpush", "l", "b", "a"}), ":4\r\n");
  EXPECT_EQ(elements("l"), "a b c d ");
  EXPECT_EQ(say({"lpop", "l"}), "$1\r\na\r\n");
  EXPECT_EQ(say({"rpop", "l", "2"}), "*2\r\n$1\r\nd\r\n$1\r\nc\r\n");
  EXPECT_EQ(elements("l"), "b ");
}

TEST_P(lists, vanish_with_their_last_element) {
  say({"rpush", "l", "a"});
  say({"lpop", "l"});
  EXPECT_EQ(m.run(op::exists, {"l"}), ":0\r\n");
  EXPECT_EQ(say({"lpushx", "l", "a"}), ":0\r\n");
  EXPECT_EQ(say({"lpop", "l"}), "$-1\r\n");
  EXPECT_EQ(say({"lpop", "l", "1"}), "*-1\r\n");
}

TEST_P(lists, give_an_element_to_another_list_or_to_their_own_other_end) {
  say({"rpush", "l", "a", "b", "c"});
  EXPECT_EQ(say({"rpoplpush", "l", "l"}), "$1\r\nc\r\n");
  EXPECT_EQ(elements("l"), "c a b ");
  EXPECT_EQ(say({"lmove", "l", "other", "left", "right"}), "$1\r\nc\r\n");
  EXPECT_EQ(elements("l") + "| " + elements("other"), "a b | c ");
  EXPECT_EQ(say({"rpoplpush", "other", "other"}), "$1\r\nc\r\n");
  EXPECT_EQ(elements("other"), "c ");
}

TEST_P(lists, stay_as_they_are_when_the_target_is_no_list) {
  const auto refused = "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";
  say({"rpush", "l", "a"});
  m.run(op::set, {"s", "1"});
  EXPECT_EQ(say({"rpoplpush", "l", "s"}), refused);
  EXPECT_EQ(say({"lpush", "s", "a"}), refused);
  EXPECT_EQ(elements("l"), "a ");
}

TEST_P(lists, stay_as_they_are_when_the_reply_would_be_too_long_for_a_write) {
  const std::string long_value(max_old_value_bytes, 'x');
  say({"rpush", "l", long_value});
  std::vector<std::string_view> push{"rpush", "many"};
  push.resize(20'002, "a");
  say(push);
  EXPECT_EQ(say({"lpop", "l"}), too_long_to_return.reply());
  EXPECT_EQ(say({"rpoplpush", "l", "many"}), too_long_to_return.reply());
  EXPECT_EQ(say({"lpop", "many", "20000"}), too_long_to_return.reply());
  EXPECT_EQ(say({"lmpop", "1", "many", "right", "count", "20000"}), too_long_to_return.reply());
  EXPECT_EQ(ask({"llen", "l"}) + ask({"llen", "many"}), ":1\r\n:20000\r\n");
}

TEST_P(lists, give_all_that_leaves_them_when_the_reply_may_be_long) {
  std::vector<std::string_view> push{"rpush", "l"};
  push.resize(20'003, "a");
  say(push);
  for (const auto* from : {"lpop", "rpop"}) {
    std::string all = "*10000\r\n";
    for (int i = 0; i < 10'000; ++i) all += "$1\r\na\r\n";
    EXPECT_EQ(m.run(op::call, {from, "l", "10000"}, long_reply), all);
  }
  EXPECT_EQ(ask({"llen", "l"}), ":1\r\n");
}

TEST_P(lists, never_make_the_machine_wait) {
  EXPECT_EQ(say({"blpop", "none", "l", "0"}), "*-1\r\n");
  EXPECT_EQ(say({"blmpop", "0", "2", "none", "l", "left"}), "*-1\r\n");
  EXPECT_EQ(say({"brpoplpush", "none", "l", "0"}), "$-1\r\n");
  say({"rpush", "l", "a", "b", "c"});
  EXPECT_EQ(say({"blpop", "none", "l", "0"}), "*2\r\n$1\r\nl\r\n$1\r\na\r\n");
  EXPECT_EQ(say({"blmpop", "0", "2", "none", "l", "left"}), "*2\r\n$1\r\nl\r\n*1\r\n$1\r\nb\r\n");
  EXPECT_EQ(say({"blmove", "l", "l", "left", "left", "0"}), "$1\r\nc\r\n");
}

TEST_P(lists, take_a_timeout_that_fits_64_bits_in_milliseconds) {
  const auto answer_to = [&](const char* timeout) { return say({"blpop", "l", timeout}); };
  for (const auto* fine : {"0", "1.5", "-0.0001", "9223372036854775"})
    EXPECT_EQ(answer_to(fine), "*-1\r\n") << fine;
  for (const auto* negative : {"-1", "-inf", "inf", "9223372036854776", "1e400"})
    EXPECT_EQ(answer_to(negative), "-ERR timeout is negative\r\n") << negative;
  for (const auto* other : {"", "x", " 1", "nan"})
    EXPECT_EQ(answer_to(other), "-ERR timeout is not a float or out of range\r\n") << other;
}

TEST_P(lists, are_searched_from_either_end) {
  for (int round = 0; round < 3; ++round)
    for (int i = 0; i < 1000; ++i) say({"rpush", "l", std::to_string(i)});
  EXPECT_EQ(ask({"lpos", "l", "7"}), ":7\r\n");
  EXPECT_EQ(ask({"lpos", "l", "7", "rank", "-1"}), ":2007\r\n");
  EXPECT_EQ(ask({"lpos", "l", "7", "rank", "-2", "count", "0"}), "*2\r\n:1007\r\n:7\r\n");
  EXPECT_EQ(ask({"lpos", "l", "7", "rank", "-1", "maxlen", "992"}), "$-1\r\n");
  EXPECT_EQ(say({"lrem", "l", "-2", "7"}), ":2\r\n");
  EXPECT_EQ(ask({"lpos", "l", "7", "count", "0"}), "*1\r\n:7\r\n");
  EXPECT_EQ(say({"linsert", "l", "after", "999", "7"}), ":2999\r\n");
  EXPECT_EQ(ask({"lpos", "l", "7", "count", "0"}), "*2\r\n:7\r\n:1000\r\n");
}

TEST_P(lists, leave_no_pages_behind) {
  std::mt19937_64 random(7);
  const auto pick = [&](int below) { return static_cast<int>(random() % below); };
  const std::string keys[] = {"a", "b", "c"};
  for (int i = 0; i < 3000; ++i) {
    const auto &key = keys[pick(3)], &other = keys[pick(3)];
    const auto value = std::to_string(pick(50)) + std::string(pick(400), 'x');
    const auto index = std::to_string(pick(200) - 100);
    const std::vector<std::string_view> commands[] = {{"lpush", key, value, value, value},
                                                      {"rpush", key, value, value, value, value},
                                                      {"rpop", key, "3"},
                                                      {"lmove", key, other, "left", "right"},
                                                      {"lset", key, index, value},
                                                      {"lrem", key, "0", value},
                                                      {"linsert", key, "after", value, "pivot"}};
    say(commands[pick(7)]);
    if (pick(300) == 0) say({"ltrim", key, "3", index});
  }
  EXPECT_GT(m.pages_in_use(), 100u);
  for (const auto& key : keys) m.run(op::del, {key});
  EXPECT_EQ(m.pages_in_use(), 0u);
}

INSTANTIATE_TEST_SUITE_P(on, lists, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
