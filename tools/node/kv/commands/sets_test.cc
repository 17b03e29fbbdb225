#include <algorithm>
#include <random>
#include <set>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"
#include "tools/node/resp/writer.h"

namespace troupe::kv {
namespace {

using sets = machine_test;

TEST_P(sets, have_each_member_once) {
  EXPECT_EQ(say({"sadd", "s", "a", "b", "a"}), ":2\r\n");
  EXPECT_EQ(say({"sadd", "s", "b", "c"}), ":1\r\n");
  EXPECT_EQ(ask({"smembers", "s"}), "~3\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n");
  EXPECT_EQ(ask({"smismember", "s", "c", "d"}), "*2\r\n:1\r\n:0\r\n");
}

TEST_P(sets, vanish_with_their_last_member) {
  say({"sadd", "s", "a", "b"});
  EXPECT_EQ(say({"smove", "s", "t", "a"}), ":1\r\n");
  EXPECT_EQ(say({"srem", "s", "a", "b"}), ":1\r\n");
  EXPECT_EQ(say({"spop", "t"}), "$1\r\na\r\n");
  EXPECT_EQ(m.run(op::exists, {"s", "t"}), ":0\r\n");
}

// Adding it writes its page again, which joins a short page with its neighbour.
TEST_P(sets, stay_whole_when_a_member_is_added_again) {
  for (const bool moves : {false, true}) {
    std::mt19937_64 random(1);
    std::set<std::string> model;
    say({"del", "s"});
    for (int i = 0; i < 3000; ++i) {
      const size_t n = random() % 30;
      const std::string member(1 + n * 7, 'm');
      if (random() % 3 == 0) {
        say({"srem", "s", member});
        model.erase(member);
      } else if (moves) {
        say({"sadd", "t", member});
        say({"smove", "t", "s", member});
        model.insert(member);
      } else {
        say({"sadd", "s", member});
        model.insert(member);
      }
      const auto all = ask({"smembers", "s"});
      ASSERT_EQ(static_cast<size_t>(std::ranges::count(all, '$')), model.size()) << i;
    }
  }
}

TEST_P(sets, may_be_stored_in_one_of_their_sources) {
  say({"sadd", "s", "a", "b"});
  say({"sadd", "t", "b", "c"});
  EXPECT_EQ(say({"sunionstore", "s", "s", "t", "s"}), ":3\r\n");
  EXPECT_EQ(say({"sdiffstore", "s", "s", "t"}), ":1\r\n");
  EXPECT_EQ(ask({"smembers", "s"}), "~1\r\n$1\r\na\r\n");
  EXPECT_EQ(say({"sinterstore", "s", "s", "t"}), ":0\r\n");
  EXPECT_EQ(m.run(op::exists, {"s"}), ":0\r\n");
}

TEST_P(sets, that_are_stored_do_not_expire_and_that_are_changed_do) {
  for (const auto* key : {"changed", "stored"}) {
    say({"sadd", key, "a"});
    m.run(op::expire, {key, encode_number(10)});
  }
  say({"sadd", "changed", "b"});
  say({"sunionstore", "stored", "changed"});
  m.set_time(1000);
  EXPECT_EQ(ask({"scard", "changed"}), ":0\r\n");
  EXPECT_EQ(ask({"scard", "stored"}), ":2\r\n");
}

// Every node keeps the reply to a write.
TEST_P(sets, give_away_no_more_members_than_a_short_reply_has) {
  const std::string long_name(30'000, 'x');
  say({"sadd", "s", long_name, long_name + "y", long_name + "z"});
  EXPECT_EQ(say({"spop", "s", "3"}), too_long_to_return.reply());
  EXPECT_EQ(ask({"scard", "s"}), ":3\r\n");
  EXPECT_EQ(say({"spop", "s", "2"}).substr(0, 4), "~2\r\n");
  EXPECT_EQ(ask({"scard", "s"}), ":1\r\n");
}

TEST_P(sets, of_any_size_are_as_std_sets) {
  std::mt19937 random(1);
  const auto some = [&](int below) { return static_cast<int>(random() % below); };
  std::map<std::string, std::set<std::string>> model;
  const std::vector<std::string> keys = {"a", "b", "c", "d"};
  const auto filter = [&](const std::string& from, const std::string& by, bool in_both) {
    std::set<std::string> result;
    for (const auto& member : model[from])
      if (model[by].contains(member) == in_both) result.insert(member);
    return result;
  };
  for (int step = 0; step < 3000; ++step) {
    const auto &key = keys[some(4)], &x = keys[some(4)], &y = keys[some(4)];
    std::string reply;
    const int what = some(100);
    if (what < 90) {
      const bool adds = what < 60;
      std::vector<std::string> members(1 + some(20));
      for (auto& member : members) {
        member = std::to_string(some(2000));
        if (adds)
          model[key].insert(member);
        else
          model[key].erase(member);
      }
      std::vector<std::string_view> words = {adds ? "sadd" : "srem", key};
      words.insert(words.end(), members.begin(), members.end());
      say(words);
      reply = ask({"scard", key});
    } else if (what < 93) {
      auto both = model[x];
      both.insert(model[y].begin(), model[y].end());
      model[key] = both;
      reply = say({"sunionstore", key, x, y});
    } else {
      const bool in_both = what < 96;
      model[key] = filter(x, y, in_both);
      reply = say({in_both ? "sinterstore" : "sdiffstore", key, x, y});
    }
    ASSERT_EQ(reply, ":" + std::to_string(model[key].size()) + "\r\n") << "step " << step;
    for (const auto& member : model[key])
      if (some(100) == 0) {
        ASSERT_EQ(ask({"sismember", key, member}), ":1\r\n");
      }
  }
  EXPECT_GT(m.pages_in_use(), 0u);
  for (const auto& key : keys) say({"spop", key, "9999"});
  EXPECT_EQ(m.run(op::dbsize, {}), ":0\r\n");
  EXPECT_EQ(m.pages_in_use(), 0u);
}

INSTANTIATE_TEST_SUITE_P(on, sets, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
