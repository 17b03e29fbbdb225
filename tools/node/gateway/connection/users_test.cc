// Users in front of one machine: their SESSION ids, and rights that change while commands wait.
#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::redis {
namespace {

class two_users : public testing::Test, protected served_connection {
 protected:
  two_users() {
    say(a_, "AUTH a x\n");
    say(b_, "AUTH b x\n");
  }

  static std::shared_ptr<const users> with_a(const std::string& rules) {
    return *users::parse("user b on nopass ~* +@all\nuser a on nopass ~* +@all " + rules);
  }
  void change_a(const std::string& rules) { users_.set(with_a(rules)); }

  // The only action that follows these lines of a's.
  action issue(const std::string& lines = "") {
    a_.on_bytes(lines);
    const auto actions = a_.take_actions();
    EXPECT_EQ(actions.size(), 1);
    return actions.at(0);
  }
  void serve(const action& one) { a_.on_results(one.id, results_of(one)); }

  void open_sessions(size_t count) {
    std::string open;
    kv::encode(kv::op::open_session, 0, {}, open);
    results_of({.commands = replies(count, open)});
  }

  const std::string revoked_ = "-" + std::string(rights_revoked) + "\r\n";
  const std::string no_auth_ = "-" + std::string(not_logged_in) + "\r\n";
  const std::string unknown_ = "-ERR unknown session; nothing happened now\r\n";
  current_users users_{with_a("")};
  // The fixture's own session has no users, so it sends ids unchanged.
  lone_connection a_{2, {}, &users_}, b_{3, {}, &users_};
};

TEST_F(two_users, one_id_is_a_session_for_each_user_wherever_it_stands) {
  for (const char* lines :
       {"SESSION w 1 INCR n\n", "GET k\nSESSION w 2 INCR n\n", "MULTI\nINCR n\nSESSION w 3 EXEC\n",
        "MULTI\nSESSION w 4 INCR n\nEXEC\n"}) {
    const auto of_a = say(a_, lines), of_b = say(b_, lines);
    EXPECT_NE(of_a, of_b);
    EXPECT_EQ(say(a_, lines), of_a);
    EXPECT_EQ(say(b_, lines), of_b);
  }
  EXPECT_EQ(say("GET n\nDBSIZE\n"), "$1\r\n8\r\n:1\r\n");
}

TEST_F(two_users, a_session_follows_the_user_and_not_the_connection) {
  EXPECT_EQ(say(a_, "SESSION w 1 INCR n\nAUTH b x\nSESSION w 1 INCR n\n"), ":1\r\n+OK\r\n:2\r\n");
  EXPECT_EQ(say(b_, "SESSION w 1 INCR n\n"), ":2\r\n");
}

TEST_F(two_users, a_retry_between_older_and_newer_nodes_is_applied_once) {
  EXPECT_EQ(say("SESSION NEW\n"), "$2\r\n@1\r\n");
  for (const std::string at : {"old 1", "old 2", "@1 1"}) {
    const auto first = say("SESSION " + at + " INCR n\n");
    EXPECT_EQ(say(a_, "SESSION " + at + " INCR n\n"), first);
  }
  for (const std::string at : {"new 1", "old 3", "@1 2"}) {
    const auto first = say(a_, "SESSION " + at + " INCR n\n");
    EXPECT_EQ(say("SESSION " + at + " INCR n\n"), first);
  }
  EXPECT_EQ(say("GET n\n"), "$1\r\n6\r\n");
}

TEST_F(two_users, a_new_id_is_only_for_the_user_who_got_it) {
  say(a_, "SESSION NEW\nGET k\nSESSION NEW\nMULTI\nGET k\nSESSION NEW\nEXEC\n");
  for (const std::string n : {"1", "2", "3"}) {
    EXPECT_EQ(say(b_, "SESSION @" + n + " 1 INCR n\n"), unknown_);
    EXPECT_EQ(say(a_, "SESSION @" + n + " 1 INCR n\n"), ":" + n + "\r\n");
  }
}

TEST_F(two_users, no_user_can_name_a_replaced_id_or_the_record_of_an_owner) {
  say(b_, "SESSION w 1 INCR m\n");
  serve(issue("SESSION w 1 INCR n\n"));
  const auto write = issue();
  serve(write);
  ASSERT_EQ(write.commands.size(), 2);
  for (const auto bytes : write.commands) {
    kv::entry c;
    ASSERT_EQ(kv::parse(bytes, c), "");
    std::string forged = "*5\r\n";
    for (const auto word : std::vector<std::string_view>{"SESSION", c.session, "2", "INCR", "m"})
      resp::append_bulk(forged, word);
    EXPECT_EQ(say(b_, forged), unknown_);
  }
}

TEST_F(two_users, a_session_is_forgotten_before_its_owner) {
  say(a_, "SESSION w 1 INCR n\n");
  open_sessions(kv::sessions_bounds().count - 1);
  EXPECT_EQ(say("SESSION w 2 INCR n\n"), unknown_);
}

TEST_F(two_users, a_former_owner_never_gets_the_answer_of_the_next) {
  lone_connection idle(4, {}, &users_);
  say(idle, "AUTH a x\nSESSION w 1 INCR n\n");
  say(a_, "SESSION w 1 INCR n\n");
  open_sessions(kv::sessions_bounds().count);
  EXPECT_EQ(say(b_, "SESSION w 1 INCR n\n"), ":2\r\n");
  EXPECT_TRUE(say(a_, "SESSION w 1 INCR n\n").starts_with("-UNKNOWN"));
  idle.on_tick();
  EXPECT_EQ(say(idle, "SESSION w 2 INCR n\n"), unknown_);
}

TEST_F(two_users, a_known_owner_costs_no_further_round) {
  say(a_, "SESSION w 1 INCR n\n");
  say(a_, "SESSION w 2 INCR n\n");
  EXPECT_EQ(shapes_, "P1 P2 P2 ");
}

TEST_F(two_users, only_the_stage_that_writes_has_an_unknown_outcome) {
  a_.on_failure(issue("SESSION w 1 INCR n\n").id, failure::unknown);
  EXPECT_TRUE(a_.take_output().starts_with("-NOLEADER"));
  serve(issue("SESSION w 1 INCR n\n"));
  a_.on_failure(issue().id, failure::unknown);
  EXPECT_TRUE(a_.take_output().starts_with("-UNKNOWN"));
  serve(issue("SESSION NEW\n"));
  a_.on_failure(issue().id, failure::unknown);
  EXPECT_EQ(a_.take_output(), "$2\r\n@1\r\n");
}

TEST_F(two_users, a_blocked_command_loses_its_place_with_its_rights) {
  for (const std::string rules : {"-blpop", "resetkeys %R~*", "off"}) {
    change_a("");
    EXPECT_EQ(say(a_, "BLPOP q 0\n"), "");
    change_a(rules);
    EXPECT_TRUE(a_.on_tick());
    say("RPUSH q e\n");
    a_.try_again();
    EXPECT_EQ(say(a_, ""), rules == "off" ? no_auth_ : revoked_);
    EXPECT_EQ(a_.finished(), rules == "off");
    EXPECT_EQ(say(b_, "BLPOP q 0\n"), "*2\r\n$1\r\nq\r\n$1\r\ne\r\n");
  }
}

TEST_F(two_users, the_loss_of_other_rights_disturbs_nothing) {
  say(a_, "WATCH q\nMULTI\nLLEN q\n");
  change_a("-get");
  EXPECT_EQ(say(a_, "EXEC\nBLPOP q 0\n"), "*1\r\n:0\r\n");
  change_a("resetkeys ~q");
  say("RPUSH q e\n");
  a_.try_again();
  EXPECT_EQ(say(a_, ""), "*2\r\n$1\r\nq\r\n$1\r\ne\r\n");
}

TEST_F(two_users, exec_needs_the_rights_for_all_that_is_queued_and_watched) {
  for (const char* lines : {"MULTI\nSET k v\nGET other\n", "MULTI\nINCR k\n", "MULTI\nACL LIST\n",
                            "WATCH other\nMULTI\nSET k v\n", "MULTI\nSORT k GET *\n"}) {
    change_a("");
    say(a_, lines);
    change_a("resetkeys ~k -incr -acl");
    EXPECT_EQ(say(a_, "EXEC\nDBSIZE\n"), revoked_ + ":0\r\n") << lines;
  }
}

TEST_F(two_users, a_forbidden_exec_ends_the_transaction) {
  change_a("-exec");
  for (const char* exec : {"EXEC\n", "SESSION w 1 EXEC\n"}) {
    say(a_, "MULTI\nSET k v\n");
    EXPECT_TRUE(say(a_, exec).starts_with("-EXECABORT Transaction discarded because of: NOPERM"));
    EXPECT_EQ(say(a_, "DBSIZE\n"), ":0\r\n");
  }
}

TEST_F(two_users, commands_that_wait_are_checked_as_the_user_who_sent_them) {
  const auto first = issue("READ stale EXISTS n\nINCR n\nMULTI\nINCR n\nEXEC\nAUTH b x\nINCR n\n");
  change_a("-incr");
  serve(first);
  EXPECT_EQ(say(a_, ""), ":0\r\n" + revoked_ + "+OK\r\n+QUEUED\r\n" + revoked_ + "+OK\r\n:1\r\n");
}

TEST_F(two_users, what_takes_several_rounds_is_checked_before_each) {
  say("SETRANGE large 200000 x\n");
  for (const char* lines : {"GET large\n", "GETDEL large\n", "SESSION w 1 DEL large\n"}) {
    change_a("");
    serve(issue(lines));
    change_a("resetkeys");
    EXPECT_EQ(say(a_, ""), revoked_) << lines;
    EXPECT_EQ(a_.bytes_held(), 0);
  }
  EXPECT_EQ(say("DBSIZE\n"), ":1\r\n");
}

}  // namespace
}  // namespace troupe::redis
