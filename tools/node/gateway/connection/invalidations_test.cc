#include "tools/node/gateway/connection/invalidations.h"

#include <string>

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

class tracking : public testing::Test, protected served_connection {
 protected:
  tracking() {
    services_.feed->take();
    for (connection* c : {&reader_, &other_}) {
      c->who().shared = shared_;
      all_.add(*c);
    }
    say(reader_, "HELLO 3\n");
  }

  std::string pushed(connection& c) {
    all_.deliver(services_.feed->take());
    c.on_sent();
    return c.take_output();
  }
  std::string pushed() { return pushed(reader_); }
  std::string after(const std::string& writes) {
    say(writes);
    return pushed();
  }
  // The node answers the lines, and the replies are on their way until finish().
  void begin(const std::string& lines) {
    reader_.on_bytes(lines);
    action_ = reader_.take_actions().at(0);
    results_ = results_of(action_);
  }
  void finish() { reader_.on_results(action_.id, results_); }
  static std::string of(char key) { return invalidate + "*1\r\n$1\r\n" + key + "\r\n"; }

  static inline const std::string invalidate = ">2\r\n$10\r\ninvalidate\r\n",
                                  of_all = invalidate + "_\r\n";
  current_users users_{*users::parse("user default on nopass ~* &* +@all")};
  const std::shared_ptr<commons> shared_ = std::make_shared<commons>(commons{services_});
  lone_connection reader_{2, {}, &users_}, other_{3};
  invalidations all_{shared_};
  action action_;
  frames results_;
};

TEST_F(tracking, tells_once_of_each_key_that_was_read) {
  say(reader_, "CLIENT TRACKING ON\nMGET a b\nREAD stale HGET c f\nEVAL_RO 'return 1' 1 d\n");
  EXPECT_EQ(after("SET a 1 EX 9\nSET x 1\nDEL b\n"), of('a'));
  EXPECT_EQ(after("SET a 2\nRENAME a b\nHSET c f 1\nEVAL \"redis.call('incr', 'd')\" 0\n"),
            of('b') + of('c') + of('d'));
}

TEST_F(tracking, never_lets_an_invalidation_overtake_the_older_value) {
  say("SET a 1\n");
  say(reader_, "CLIENT TRACKING ON\n");
  begin("GET a\n");
  EXPECT_EQ(after("SET a 2\n"), "");
  finish();
  EXPECT_EQ(pushed(), "$1\r\n1\r\n" + of('a'));
}

TEST_F(tracking, repeats_an_early_invalidation_after_the_replies_that_it_overtook) {
  say("SET a 1\n");
  say(reader_, "CLIENT TRACKING ON\n");
  begin("GET a\n");
  after("SET a 2\n");
  all_.send_early();
  all_.send_early();
  EXPECT_EQ(pushed(), of('a'));
  finish();
  EXPECT_EQ(pushed(), "$1\r\n1\r\n" + of('a'));
}

TEST_F(tracking, invalidates_all_keys_once_for_all_writes_of_a_round) {
  say(reader_, "CLIENT TRACKING ON\nGET a\n");
  for (int i = 0; i < 3; ++i) all_.invalidate_all_soon();
  all_.send_early();
  EXPECT_EQ(reader_.take_output(), of_all);
  all_.send_early();
  EXPECT_EQ(pushed(), "");
}

TEST_F(tracking, does_not_wait_for_a_blocking_command) {
  say(reader_, "CLIENT TRACKING ON\nGET a\nBLPOP list 0\n");
  EXPECT_EQ(after("SET a 1\n"), of('a'));
}

TEST_F(tracking, begins_at_exec_for_the_reads_of_a_transaction) {
  say(reader_, "CLIENT TRACKING ON OPTIN\nCLIENT CACHING YES\nMULTI\nPTTL a\nGET b\n");
  EXPECT_EQ(after("MSET a 1 b 1\n"), "");
  say(reader_, "EXEC\nGET c\n");
  EXPECT_EQ(after("MSET a 2 b 2 c 2\n"), of('a') + of('b'));
}

TEST_F(tracking, leaves_out_one_command_with_optout) {
  say(reader_, "CLIENT TRACKING ON OPTOUT\nCLIENT CACHING NO\nGET a\nGET b\n");
  EXPECT_EQ(after("MSET a 1 b 1\n"), of('b'));
}

TEST_F(tracking, tells_of_expiry_flushes_swaps_and_snapshots) {
  say("SET a 1 PX 5\n");
  say(reader_, "CLIENT TRACKING ON\nGET a\n");
  now_ += 10;
  EXPECT_EQ(after("SET x 1\n"), of('a'));
  for (const auto* line : {"FLUSHDB\n", "FLUSHALL\n", "MULTI\nFLUSHDB\nEXEC\n", "SWAPDB 0 1\n"})
    EXPECT_EQ(after(line), of_all) << line;
  services_.feed->add_gap();
  EXPECT_EQ(pushed(), of_all);
}

TEST_F(tracking, tells_nothing_of_a_script_that_is_undone) {
  say(reader_, "CLIENT TRACKING ON\nGET a\n");
  EXPECT_EQ(after("EVAL \"redis.call('set', 'a', 1) return ('x'):rep(1e9)\" 0\n"), "");
}

TEST_F(tracking, broadcasts_the_keys_with_a_prefix_that_the_user_may_know) {
  users_.set(*users::parse("user default on nopass ~a ~ab ~b +@all"));
  say(reader_, "CLIENT TRACKING ON BCAST PREFIX a\n");
  EXPECT_EQ(after("MSET a 1 ab 1 ac 1 b 1\n"), invalidate + "*2\r\n$1\r\na\r\n$2\r\nab\r\n");
  EXPECT_EQ(after("SET a 2\n"), of('a'));
}

TEST_F(tracking, with_noloop_goes_on_after_an_own_write_whose_reply_is_late) {
  say(reader_, "CLIENT TRACKING ON NOLOOP\nGET a\n");
  begin("SET a 1\n");
  const auto news = services_.feed->take();
  all_.deliver(news);
  reader_.who().tracking.written.add(news.invalidations.at(0).at, news.invalidations.at(0).at);
  finish();
  EXPECT_EQ(pushed(), "+OK\r\n");
  EXPECT_EQ(after("SET a 2\n"), of('a'));
}

TEST_F(tracking, redirects_until_the_target_is_gone) {
  other_.who().topics.insert("c__redis__:invalidate");
  say(reader_, "CLIENT TRACKING ON REDIRECT 3\nMGET a b\n");
  EXPECT_EQ(after("SET a 1\n"), "");
  EXPECT_EQ(pushed(other_),
            "*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n*1\r\n$1\r\na\r\n");
  all_.drop(other_);
  EXPECT_EQ(after("SET b 1\n"), ">2\r\n$21\r\ntracking-redir-broken\r\n:3\r\n");
}

TEST_F(tracking, invalidates_the_keys_that_do_not_fit_into_the_table) {
  shared_->tracked.max_key_bytes = 2 * (2 * tracking_table::overhead + 1);
  say(reader_, "CLIENT TRACKING ON\nMGET a b c d\n");
  EXPECT_EQ(pushed(), of('a') + of('b'));
}

TEST_F(tracking, invalidates_all_keys_if_too_many_wait_for_a_reply) {
  say(reader_, "CLIENT TRACKING ON BCAST\n");
  begin("GET a\n");
  kv::message_feed::news news;
  news.invalidations.resize(invalidations::max_held_bytes / 60'000 + 10,
                            {log_index(1), std::string(60'000, 'k')});
  all_.deliver(news);
  finish();
  const auto output = pushed();
  EXPECT_TRUE(output.starts_with("_\r\n" + of_all));
  EXPECT_LT(output.size(), 1'000'000U);
}

TEST_F(tracking, costs_the_machine_nothing_after_off_reset_or_the_end) {
  for (const std::string end : {"CLIENT TRACKING OFF\n", "RESET\n", ""}) {
    say(reader_, "HELLO 3\nCLIENT TRACKING ON\nGET a\n" + end);
    if (end.empty()) all_.drop(reader_);
    EXPECT_FALSE(services_.feed->tracks_keys) << end;
    EXPECT_EQ(after("SET a 1\n"), "");
  }
}

class client_reply : public testing::Test, protected served_connection {};

TEST_F(client_reply, off_drops_all_replies_and_the_commands_still_run) {
  EXPECT_EQ(say("INCR n\nCLIENT REPLY OFF\nINCR n\nGET n\nINCR n\nPING\nNOSUCH\nCLIENT REPLY SKIP\n"
                "MULTI\nINCR n\nEXEC\nCLIENT REPLY ON\nGET n\n"),
            ":1\r\n+OK\r\n$1\r\n4\r\n");
}

TEST_F(client_reply, is_refused_inside_a_transaction) {
  EXPECT_EQ(say("MULTI\nCLIENT REPLY OFF\nDISCARD\nPING\n"),
            "+OK\r\n-ERR this command is not allowed inside a transaction\r\n+OK\r\n+PONG\r\n");
}

TEST_F(client_reply, skip_drops_one_reply_and_reset_ends_it) {
  EXPECT_EQ(say("INCR n\nCLIENT REPLY SKIP\nINCR n\nINCR n\nCLIENT REPLY OFF\nRESET\nPING\n"),
            ":1\r\n:3\r\n+RESET\r\n+PONG\r\n");
}

}  // namespace
}  // namespace troupe::redis
