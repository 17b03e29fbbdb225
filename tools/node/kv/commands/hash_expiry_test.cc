// Fields of hashes that expire, at a time that the test sets.
#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "absl/strings/str_split.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class expiring_fields : public machine_test {
 protected:
  using texts = std::vector<std::string>;

  // The reply in one line, without the lengths of its strings.
  static std::string run_on(any_machine& on, const std::string& line) {
    const texts parts =
        absl::StrSplit(on.command(absl::StrSplit(line, ' ')), "\r\n", absl::SkipEmpty());
    std::string shown;
    for (const std::string& part : parts)
      if (part[0] != '$' || part == "$-1") shown += (shown.empty() ? "" : " ") + part;
    return shown;
  }
  std::string run(const std::string& line) { return run_on(m, line); }
  // At the time 20, the field `old` of h has expired behind more than one batch removes.
  void leave_overdue() {
    for (int i = 0; i < 1000; ++i) run("hsetex " + std::to_string(i) + " px 1 fields 1 f v");
    run("hsetex h px 2 fields 1 old 5");
    run("hset h new 6");
    m.set_time(20);
    ASSERT_TRUE(m.data().has_schedule());
  }
  std::string guard_of_h() {
    const std::string reply = m.run(op::watch, {"h"});
    const std::string token = reply.substr(reply.find('\n') + 1, stamp_bytes);
    const std::string_view both[] = {"h", token};
    std::string guard;
    append_arguments(both, guard);
    return guard;
  }
};

TEST_P(expiring_fields, go_after_their_deadline_and_take_the_key_with_the_last) {
  run("hset h a 1 b 2");
  EXPECT_EQ(run("hpexpire h 1500 fields 2 a x"), "*2 :1 :-2");
  EXPECT_EQ(run("httl h fields 3 a b x"), "*3 :2 :-1 :-2");
  EXPECT_EQ(run("hexpireat h 3 fields 1 b"), "*1 :1");
  EXPECT_EQ(m.get().due(), log_time(1502));
  m.set_time(1501);
  EXPECT_EQ(run("hlen h"), ":2");
  m.set_time(1502);
  EXPECT_EQ(run("hgetall h"), "%1 b 2");
  m.set_time(3001);
  EXPECT_EQ(m.data().size(), 0U);
  EXPECT_EQ(m.get().due(), log_time());
}

TEST_P(expiring_fields, get_a_deadline_only_if_the_condition_is_met) {
  run("hset h a 1 b 2");
  EXPECT_EQ(run("hpexpireat h 50 nx fields 2 a a"), "*2 :1 :0");
  EXPECT_EQ(run("hpexpireat h 60 xx fields 2 a b"), "*2 :1 :0");
  EXPECT_EQ(run("hpexpireat h 70 fields 2 a b gt"), "*2 :1 :0");
  EXPECT_EQ(run("hpexpireat h 70 lt fields 2 a b"), "*2 :0 :1");
  EXPECT_EQ(run("hpersist h fields 3 a a x"), "*3 :1 :-1 :-2");
  EXPECT_EQ(run("hexpire h 0 fields 2 b b"), "*2 :2 :-2");
  EXPECT_EQ(run("hexpire h 1 fields 2 a"), "-ERR wrong number of arguments");
  EXPECT_EQ(run("hpexpireat h 70368744177664 fields 1 a"),
            "-ERR invalid expire time in 'hpexpireat' command");
}

TEST_P(expiring_fields, lose_their_deadline_when_they_are_set_but_not_when_they_are_changed) {
  run("hsetex h px 9 fields 5 a 1 b 1 c 1 d 1 e 1");
  for (const char* line : {"hset h a 2", "hincrby h b 1", "hincrbyfloat h c 1",
                           "hsetex h keepttl fields 1 d 2", "hsetex h fields 1 e 2"})
    run(line);
  EXPECT_EQ(run("hpttl h fields 5 a b c d e"), "*5 :-1 :9 :9 :9 :-1");
}

TEST_P(expiring_fields, are_read_and_changed_by_one_command) {
  EXPECT_EQ(run("hsetex h fxx fields 1 a 1"), ":0");
  EXPECT_EQ(run("hsetex h fnx fields 2 a 1 b 2"), ":1");
  EXPECT_EQ(run("hsetex h fnx fields 2 c 3 b 2"), ":0");
  EXPECT_EQ(run("hgetex h pxat 77 fields 2 a c"), "*2 1 $-1");
  EXPECT_EQ(run("hpexpiretime h fields 2 a b"), "*2 :77 :-1");
  EXPECT_EQ(run("hgetdel h fields 3 a a b"), "*3 1 $-1 2");
  EXPECT_EQ(m.data().size(), 0U);
  say({"hset", "h", "long", std::string(max_old_value_bytes, 'x')});
  EXPECT_EQ(error_in(say({"hgetdel", "h", "fields", "1", "long"})), errc::returns_too_much);
  EXPECT_EQ(run("hlen h"), ":1");
}

TEST_P(expiring_fields, are_hidden_until_they_are_removed) {
  leave_overdue();
  run("rpush list h");
  const std::pair<const char*, const char*> cases[] = {{"hget h old", "$-1"},
                                                       {"hlen h", ":1"},
                                                       {"hgetall h", "%1 new 6"},
                                                       {"hscan h 0", "*2 0 *2 new 6"},
                                                       {"hrandfield h -3", "*3 new new new"},
                                                       {"sort list by nosort get *->old", "*1 $-1"},
                                                       {"hpersist h fields 1 old", "*1 :-2"},
                                                       {"hdel h old", ":0"},
                                                       {"hincrby h old 1", ":1"},
                                                       {"httl h fields 1 old", "*1 :-1"}};
  for (const auto& [line, reply] : cases) EXPECT_EQ(run(line), reply) << line;
}

TEST_P(expiring_fields, take_the_deadline_of_their_key_with_them) {
  for (int i = 0; i < 1000; ++i) run("hsetex " + std::to_string(i) + " px 1 fields 1 f v");
  run("hsetex h px 2 fields 1 old 5");
  run("pexpire h 100");
  m.set_time(20);
  ASSERT_TRUE(m.data().has_schedule());
  EXPECT_EQ(run("hset h new 6"), ":1");
  EXPECT_EQ(run("pttl h"), ":-1");
  m.set_time(200);
  EXPECT_EQ(run("hget h new"), "6");
}

TEST_P(expiring_fields, have_the_events_of_redis) {
  leave_overdue();
  m.listen();
  for (const char* line :
       {"hset h old 1", "hexpire h 9 fields 1 old", "hexpire h 9 fields 1 x",
        "hgetex h persist fields 1 old", "hgetdel h fields 1 old", "hsetex h px 5 fields 1 new 1"})
    run(line);
  m.set_time(30);
  EXPECT_EQ(m.events(), (texts{"hexpired h", "hset h", "hexpire h", "hpersist h", "hdel h",
                               "hset h", "hexpire h", "hexpired h", "del h"}));
}

TEST_P(expiring_fields, fail_a_transaction_that_watches_their_key) {
  run("hsetex h px 1 fields 1 first 1");
  run("hset h new 6");
  const auto before_first = guard_of_h();
  m.set_time(5);
  EXPECT_EQ(m.transaction({{"hlen", "h"}}, before_first), resp::nil_array_reply);
  EXPECT_EQ(m.transaction({{"hlen", "h"}}, guard_of_h()), "*1\r\n:1\r\n");
  for (int i = 0; i < 1000; ++i) run("hsetex " + std::to_string(i) + " px 1 fields 1 f v");
  run("hsetex h px 2 fields 1 overdue 1");
  const auto before_overdue = guard_of_h();
  m.set_time(20);
  EXPECT_EQ(m.transaction({{"hlen", "h"}}, before_overdue), resp::nil_array_reply);
}

TEST_P(expiring_fields, move_with_their_key) {
  run("hsetex h px 9 fields 1 a 1");
  for (const char* line : {"copy h copy", "rename h new", "copy new far db 3", "move new 4"})
    run(line);
  EXPECT_EQ(run("hpttl copy fields 1 a"), "*1 :9");
  EXPECT_EQ(m.data().schedule().size(), 3U);
  m.set_time(11);
  EXPECT_EQ(m.data().size(), 0U);
}

TEST_P(expiring_fields, leave_nothing_behind_a_key_that_goes) {
  for (const char* line : {"del h", "set h v", "pexpire h 1", "sunionstore h none", "hdel h a",
                           "rename other h", "flushdb"}) {
    run("set other v");
    run("copy other far db 1");
    run("del h");
    run("hsetex h ex 1000 fields 1 a 1");
    run(line);
    m.set_time(m.data().time().value + 10);
    EXPECT_FALSE(m.data().has_schedule()) << line;
  }
}

TEST_P(expiring_fields, are_refused_before_version_2_whose_hashes_keep_their_bytes) {
  m.set_version(version_1);
  for (int i = 0; i < 20; ++i) run("hset h " + std::to_string(i) + " v");
  EXPECT_EQ(error_in(say({"hexpire", "h", "9", "fields", "1", "1"})), errc::unknown_operation);
  const std::string old = contents(m.data()).at("h").substr(sizeof(log_index));
  m.set_version(version_2);
  EXPECT_EQ(run("hexpire h 9 fields 1 1"), "*1 :1");
  run("hpersist h fields 1 1");
  EXPECT_EQ(contents(m.data()).at("h").substr(sizeof(log_index)), old);
}

// The other machine is of the kind that loads all snapshots.
TEST_P(expiring_fields, are_the_same_after_snapshots_and_restarts_and_all_go_in_the_end) {
  std::mt19937_64 rng(1);
  const auto below = [&](uint64_t bound) { return std::to_string(rng() % bound); };
  any_machine other(machine_kind::rocksdb);
  for (uint64_t now = 1; now < 200; ++now) {
    if (now % 50 == 1) {
      bytes_source source(read_all(*m.get().begin_snapshot()), 5000, m.applied());
      ASSERT_TRUE(other.restore(source).ok());
    }
    if (now % 30 == 0) other.reopen();
    m.set_time(now);
    other.set_time(now);
    for (int i = 0; i < 60; ++i) {
      const std::string key = "key" + below(i % 2 == 0 ? 3 : 300), field = " field" + below(400);
      const std::string rare[] = {"del " + key, "rename " + key + " key" + below(300),
                                  "copy " + key + " key" + below(300) + " replace",
                                  "pexpire " + key + " " + below(20), "hdel " + key + field};
      const std::string line =
          rng() % 50 == 0 ? rare[rng() % std::size(rare)]
                          : "hsetex " + key + " px " + below(99) + " fields 1" + field + " v";
      ASSERT_EQ(run(line), run_on(other, line)) << line;
    }
    ASSERT_EQ(m.digest(), other.digest());
  }
  while (const log_time due = m.get().due()) m.set_time(due.value);
  EXPECT_EQ(m.data().size(), 0U);
  EXPECT_EQ(m.pages_in_use(), 0U);
}

INSTANTIATE_TEST_SUITE_P(on, expiring_fields, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
