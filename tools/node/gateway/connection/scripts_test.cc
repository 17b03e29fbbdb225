// Scripts, from a client's bytes through the leader's evaluation to the machine.
#include <string>

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

std::string eval(const std::string& source, const std::string& rest = "0") {
  return "EVAL \"" + source + "\" " + rest + "\n";
}

class scripts : public testing::Test, protected served_connection {
 protected:
  action issued(connection& client, const std::string& lines) {
    client.on_bytes(lines);
    return client.take_actions().at(0);
  }

  const std::string doubles_ =
      eval("local n = 2 * redis.call('get', 'n') redis.call('set', 'n', n) return n");
  lone_connection other_{2};
};

TEST_F(scripts, the_log_has_their_commands_and_not_their_source) {
  const auto a = issued(connection_, eval("redis.call('set', 'k', 6 * 7) -- a remark"));
  const auto logged = evaluate(a.commands);
  EXPECT_EQ(logged.bytes().find("remark"), std::string::npos);
  EXPECT_EQ(say(other_, "GET k\n"), "$-1\r\n");
  apply(logged);
  EXPECT_EQ(say(other_, "GET k\n"), "$2\r\n42\r\n");
}

TEST_F(scripts, scan_their_own_keys_page_by_page) {
  EXPECT_EQ(
      say(eval("for i = 1, 99 do redis.call('set', i, 1) end return #redis.call('scan', 0)[2]")),
      ":10\r\n");
}

TEST_F(scripts, draw_their_own_keys_evenly) {
  EXPECT_EQ(say(eval("redis.call('mset', 1, 1, 2, 1, 3, 1) local n = {0, 0, 0} "
                     "for i = 1, 3000 do local k = 0 + redis.call('randomkey') n[k] = n[k] + 1 end "
                     "return math.min(unpack(n)) > 850")),
            ":1\r\n");
}

TEST_F(scripts, no_replica_runs_one_that_got_into_the_log) {
  const auto a = issued(connection_, eval("redis.call('set', 'k', 1)"));
  apply(a.commands);
  EXPECT_EQ(say(other_, "EXISTS k\n"), ":0\r\n");
}

TEST_F(scripts, of_several_clients_share_a_round_and_see_the_writes_before_them) {
  lone_connection third{3};
  const action all[] = {issued(third, "SET n 3\n"), issued(connection_, doubles_),
                        issued(other_, "INCR n\n" + doubles_)};
  frames commands;
  for (const auto& a : all) commands.add_all(a.commands);
  apply(evaluate(commands));
  lone_connection reader{4};
  EXPECT_EQ(say(reader, "GET n\n"), "$2\r\n14\r\n");
}

TEST_F(scripts, one_whose_data_has_changed_runs_again_and_keeps_its_place) {
  for (const bool in_transaction : {false, true}) {
    say("SET n 1\n");
    const auto lines = in_transaction ? "MULTI\n" + doubles_ + "EXEC\n" : doubles_;
    const auto a = issued(connection_, lines + "INCR n\n");
    const auto stale = evaluate(a.commands);
    say(other_, "SET n 10\n");
    connection_.on_results(a.id, apply(stale));
    EXPECT_TRUE(say("").ends_with(":20\r\n:21\r\n")) << in_transaction;
  }
}

TEST_F(scripts, one_that_lists_keys_sees_no_write_that_is_refused) {
  say(other_, "WATCH w\n");
  lone_connection third{3};
  const action before[] = {issued(third, "SET w 1\n"), issued(other_, "MULTI\nSET x 1\nEXEC\n")};
  const auto own = issued(connection_, eval("return redis.call('keys', 'x')"));
  frames commands;
  for (const auto& a : {before[0], before[1], own}) commands.add_all(a.commands);
  const auto results = apply(evaluate(commands));
  connection_.on_results(own.id, replies(1, *std::next(results.begin(), 2)));
  EXPECT_EQ(say(""), "*0\r\n");
}

TEST_F(scripts, no_reply_makes_one_run_again) {
  say(eval("redis.call('incr', 'n') return {err = ARGV[1]}",
           "0 \"" + std::string(kv::script_conflict.text) + '"'));
  EXPECT_EQ(say("GET n\n"), "$1\r\n1\r\n");
}

TEST_F(scripts, their_sources_count_for_the_memory_of_a_connection) {
  // One comment, which compiles within the time limit on any machine.
  const auto loaded = say("*3\r\n$6\r\nscript\r\n$4\r\nload\r\n$1000000\r\n" +
                          std::string(1'000'000, '-') + "\r\n");
  ASSERT_TRUE(loaded.starts_with("$40")) << loaded;
  std::string lines;
  for (int i = 0; i < 100; ++i) lines += "EVALSHA " + loaded.substr(5, 40) + " 0\n";
  connection_.on_bytes(lines);
  EXPECT_LT(connection_.bytes_held(), connection_limits().max_bytes + 2'000'000);
  EXPECT_EQ(say("").size(), 100 * resp::nil_reply.size());
}

TEST_F(scripts, one_that_never_commits_gets_an_error_in_the_end) {
  connection_.on_bytes(eval("return 1"));
  for (auto all = connection_.take_actions(); !all.empty(); all = connection_.take_actions())
    connection_.on_results(all[0].id, apply(all[0].commands));
  EXPECT_EQ(connection_.take_output(), kv::script_conflict.reply());
}

TEST_F(scripts, they_run_at_the_time_of_their_batch) {
  say("SET n 5 PX 100\n");
  now_ += 200;
  shapes_.clear();
  EXPECT_EQ(say(eval("return {redis.call('incr', 'n'), redis.call('pttl', 'n')}")),
            "*2\r\n:1\r\n:-1\r\n");
  EXPECT_EQ(shapes_, "P1 ");
}

TEST_F(scripts, random_commands_repeat_at_the_replicas) {
  say("SADD s a b c d e f g h i j k l m n o p\n");
  shapes_.clear();
  say(
      eval("for i = 1, 5 do redis.call('randomkey') redis.call('srandmember', 's') "
           "redis.call('spop', 's') end"));
  EXPECT_EQ(shapes_, "P1 ");
  EXPECT_EQ(say("SCARD s\n"), ":11\r\n");
}

TEST_F(scripts, an_error_keeps_earlier_writes_and_a_limit_does_not) {
  EXPECT_TRUE(
      say(eval("redis.call('set', 'a', 1) redis.call('lpop', 'a')")).starts_with("-WRONGTYPE"));
  EXPECT_EQ(say("EXISTS a\n"), ":1\r\n");
  const auto floods = eval("local s = ('x'):rep(1e6) while true do redis.pcall('set', 'b', s) end");
  EXPECT_TRUE(say("MULTI\nSET c 1\n" + floods + "EXEC\n").ends_with("nothing happened\r\n"));
  EXPECT_EQ(say("EXISTS b c\n"), ":0\r\n");
}

class scripts_with_short_timeout : public testing::Test, protected served_connection {
 protected:
  scripts_with_short_timeout() : served_connection(log_time(1), std::chrono::milliseconds(100)) {}
};

TEST_F(scripts_with_short_timeout, one_that_never_ends_leaves_no_write) {
  EXPECT_EQ(say(eval("redis.call('set', 'b', 1) while true do end") + "EXISTS b\n"),
            "-ERR Script exceeded the time limit\r\n:0\r\n");
}

class scripts_with_limits : public scripts {
 protected:
  void set_limits(const kv::node_limits& limits) {
    const node_id members[] = {node_id(1)};
    frames entries;
    entries.add(kv::quotas::entry_for(members[0], limits, members));
    apply(entries);
  }
  void fill_memory() {
    say("MSET a 1 b 1 c 1\nSETRANGE backlog 100000 x\n");
    set_limits({.maxmemory = 50'000});
  }
  static std::string removes(const std::string& key) {
    return eval("redis.call('del', KEYS[1]) return redis.call('incr', 'n')", "1 " + key);
  }

  const std::string allows_oom_ = eval("#!lua flags=allow-oom\\nreturn redis.call('incr', 'n')");
};

TEST_F(scripts_with_limits, over_the_quota_one_adds_data_only_after_a_removal_or_with_allow_oom) {
  fill_memory();
  EXPECT_EQ(say(removes("a")), ":1\r\n");
  EXPECT_EQ(say(allows_oom_), ":2\r\n");
  EXPECT_TRUE(say("MULTI\n" + removes("b") + "EXEC\n").ends_with("*1\r\n:3\r\n"));
  EXPECT_EQ(say(removes("absent")), kv::out_of_memory.reply());
  EXPECT_EQ(say(eval("redis.call('incr', 'n') redis.call('del', 'c')")), kv::out_of_memory.reply());
  for (const auto& commands : {"SET x 1\n" + allows_oom_, allows_oom_ + "SET x 1\n"})
    EXPECT_TRUE(
        say("MULTI\n" + commands + "EXEC\n").ends_with(kv::transaction_out_of_memory.reply()));
}

TEST_F(scripts_with_limits, version_1_lets_none_add_data_over_the_quota) {
  set_version(1);
  fill_memory();
  EXPECT_EQ(say(removes("a")), kv::out_of_memory.reply());
  EXPECT_EQ(say(allows_oom_), kv::out_of_memory.reply());
}

TEST_F(scripts_with_limits, from_version_2_on_each_command_has_its_own_budget_of_work) {
  set_limits({.command_budget = kv::node_limits::min_budget});
  const auto many = eval("for i = 1, 9000 do redis.call('del', 'k') end return 1");
  set_version(1);
  EXPECT_NE(say(many).find("--command_budget"), std::string::npos);
  set_version(2);
  EXPECT_EQ(say(many), ":1\r\n");
}

TEST_F(scripts, a_long_reply_arrives_and_its_script_takes_effect_once) {
  EXPECT_EQ(say(eval("redis.call('incr', 'n') return ('x'):rep(3e6)")).size(), 3'000'012U);
  EXPECT_EQ(say("GET n\n"), "$1\r\n1\r\n");
}

TEST_F(scripts, one_that_only_reads_needs_no_entry_and_may_not_write) {
  EXPECT_EQ(say("EVAL_RO \"return redis.call('exists', 'k')\" 0\n"), ":0\r\n");
  EXPECT_EQ(shapes_, "R1 ");
  say("EVAL_RO \"return 1\" 0\nEVAL_RO \"return 2\" 0\n");
  EXPECT_EQ(shapes_, "R1 R1 R1 ");
  EXPECT_TRUE(say("EVAL_RO \"return redis.call('del', 'k')\" 0\n").starts_with("-ERR Write comm"));
  EXPECT_TRUE(
      say(eval("#!lua flags=no-writes\\nreturn redis.call('del', 'k')")).starts_with("-ERR Write"));
}

TEST_F(scripts, they_begin_in_the_database_of_their_client_and_leave_it_there) {
  say("SELECT 2\n" +
      eval("redis.call('set', 'k', 2) redis.call('select', 3) redis.call('set', 'k', 3)"));
  EXPECT_EQ(say("GET k\nSELECT 3\nGET k\nSELECT 0\nGET k\n"),
            "$1\r\n2\r\n+OK\r\n$1\r\n3\r\n+OK\r\n$-1\r\n");
}

TEST_F(scripts, the_rights_of_their_user_hold_inside) {
  const current_users users(*users::parse("user default on nopass ~app:* &news +@all -del"));
  lone_connection limited(3, {}, &users);
  const auto tries = [&](const std::string& words) {
    return say(limited, eval("return redis.call(" + words + ")"));
  };
  EXPECT_EQ(tries("'incr', 'app:n'"), ":1\r\n");
  EXPECT_EQ(tries("'publish', 'news', 1"), ":0\r\n");
  for (const auto* words : {"'incr', 'n'", "'del', 'app:n'", "'publish', 'secret', 1"})
    EXPECT_TRUE(tries(words).starts_with("-ERR The user executing the script can't")) << words;
  EXPECT_EQ(say(eval("return redis.call('incr', 'n')")), ":1\r\n");
}

TEST(script_cache, the_script_that_was_used_longest_ago_is_forgotten) {
  script_cache cache;
  const std::string source(script_cache::most_bytes / 3, ' ');
  cache.add("a", source);
  cache.add("b", source);
  cache.find("a");
  cache.add("c", source);
  EXPECT_NE(cache.find("a"), nullptr);
  EXPECT_EQ(cache.find("b"), nullptr);
}

}  // namespace
}  // namespace troupe::redis
