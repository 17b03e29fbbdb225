// Transactions as a client sees them: a session in front of the real machine.
#include "tools/node/gateway/connection/transaction.h"

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

class transactions : public testing::Test, protected served_connection {};

TEST_F(transactions, a_transaction_is_one_entry_with_its_reads) {
  say("SET n 1\r\n");
  shapes_.clear();
  EXPECT_EQ(say("MULTI\r\nINCR n\r\nGET n\r\nINCR n\r\nGET gone\r\nEXEC\r\n"),
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n"
            "*4\r\n:2\r\n$1\r\n2\r\n:3\r\n$-1\r\n");
  EXPECT_EQ(shapes_, "P1 ");
  EXPECT_EQ(say("GET n\r\n"), "$1\r\n3\r\n");
}

TEST_F(transactions, commands_around_a_transaction_keep_their_order) {
  EXPECT_EQ(say("SET n 1\r\nMULTI\r\nINCR n\r\nEXEC\r\nINCR n\r\nGET n\r\n"),
            "+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n:2\r\n:3\r\n$1\r\n3\r\n");
  EXPECT_EQ(shapes_, "P1 P1 P1 R1 ");
}

TEST_F(transactions, wrong_arguments_show_when_it_runs) {
  EXPECT_EQ(say("MULTI\r\nINCRBY a x\r\nSET a 1\r\nEXEC\r\n"),
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n"
            "*2\r\n-ERR value is not an integer or out of range\r\n+OK\r\n");
}

TEST_F(transactions, an_error_while_it_runs_stops_nothing) {
  EXPECT_EQ(say("MULTI\r\nSET a x\r\nINCR a\r\nSET b 1\r\nEXEC\r\nGET b\r\n"),
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n"
            "*3\r\n+OK\r\n-ERR value is not an integer or out of range\r\n+OK\r\n$1\r\n1\r\n");
}

TEST_F(transactions, after_an_error_while_queueing_nothing_happens) {
  for (const std::string wrong : {"SET a", "NOSUCH", "STATUS"}) {
    const auto said = say("MULTI\r\nSET a 1\r\n" + wrong + "\r\nSET a 2\r\nEXEC\r\nGET a\r\n");
    EXPECT_EQ(said.substr(0, 19), "+OK\r\n+QUEUED\r\n-ERR ") << wrong;
    EXPECT_EQ(said.substr(said.find("-EXECABORT ")),
              "-EXECABORT Transaction discarded because of previous errors.\r\n$-1\r\n");
  }
}

TEST_F(transactions, exec_with_arguments_ends_it_and_nothing_happens) {
  EXPECT_EQ(say("MULTI\r\nSET a 1\r\nEXEC now\r\nGET a\r\n"),
            "+OK\r\n+QUEUED\r\n-EXECABORT Transaction discarded because of: wrong number of "
            "arguments for 'exec' command\r\n$-1\r\n");
}

TEST_F(transactions, what_the_gateway_answers_itself_has_its_place) {
  EXPECT_EQ(say("MULTI\r\nPING\r\nINCR n\r\nECHO x\r\nEXEC\r\n"),
            "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*3\r\n+PONG\r\n:1\r\n$1\r\nx\r\n");
  EXPECT_EQ(say("MULTI\r\nPING\r\nEXEC\r\nMULTI\r\nEXEC\r\n"),
            "+OK\r\n+QUEUED\r\n*1\r\n+PONG\r\n+OK\r\n*0\r\n");
}

TEST_F(transactions, it_happens_only_if_the_watched_keys_are_what_they_were) {
  EXPECT_EQ(say("SET k 1\r\nWATCH k other\r\nGET k\r\nMULTI\r\nINCR k\r\nPING\r\nEXEC\r\n"),
            "+OK\r\n+OK\r\n$1\r\n1\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:2\r\n+PONG\r\n");
  for (const std::string change : {"SET k 3", "DEL k", "SET other 1"}) {
    EXPECT_TRUE(say("WATCH k other\r\n" + change + "\r\nMULTI\r\nSET k x\r\nEXEC\r\n")
                    .ends_with("+QUEUED\r\n*-1\r\n"))
        << change;
    EXPECT_EQ(say("MULTI\r\nGET k\r\nEXEC\r\n").find('x'), std::string::npos) << change;
  }
}

TEST_F(transactions, a_watched_key_that_changes_back_has_changed) {
  EXPECT_TRUE(
      say("WATCH k\r\nSET k 1\r\nDEL k\r\nMULTI\r\nINCR n\r\nEXEC\r\n").ends_with("*-1\r\n"));
}

TEST_F(transactions, thousands_of_keys_may_be_watched_and_more_get_an_error) {
  const auto watch_many = [&] {
    std::string line = "WATCH";
    for (int i = 0; i < 10'000; ++i) line += " " + std::to_string(i);
    return say(line + "\r\n");
  };
  for (int i = 0; i < 3; ++i) EXPECT_EQ(watch_many(), "+OK\r\n");
  EXPECT_TRUE(say("MULTI\r\nINCR n\r\nEXEC\r\n").ends_with(":1\r\n"));
  for (int i = 0; i < 3; ++i) watch_many();
  EXPECT_TRUE(watch_many().starts_with("-ERR a client watches at most"));
  EXPECT_TRUE(say("MULTI\r\nINCR n\r\nEXEC\r\n").ends_with("*-1\r\n"));
}

TEST_F(transactions, a_client_that_watches_reads_nothing_stale) {
  say("WATCH k\r\n");
  connection_.on_bytes("READ stale GET k\r\n");
  EXPECT_EQ(connection_.take_actions()[0].mode, read_mode::linearizable);
}

TEST_F(transactions, its_old_values_count_as_long_as_they_are) {
  std::string many = "MULTI\r\n";
  for (int i = 0; i < 300; ++i) many += "GETEX k\r\n";
  EXPECT_EQ(say(many + "EXEC\r\n").find("-E"), std::string::npos);
  EXPECT_GT(say("SETRANGE k 100000 x\r\n" + many + "EXEC\r\n").size(), 30'000'000u);
}

TEST_F(transactions, what_it_reads_is_not_deleted_unseen) {
  const std::string take = "MULTI\r\nINCR n\r\nGET a\r\nDEL a\r\nEXEC\r\n";
  say("SETRANGE a 5000000 x\r\n");
  EXPECT_TRUE(say(take + "EXISTS a n\r\n")
                  .ends_with("QUEUED\r\n" + kv::transaction_too_long.reply() + ":1\r\n"));
  EXPECT_TRUE(say(take).ends_with("x\r\n:1\r\n"));
  EXPECT_EQ(say("GET n\r\n"), "$1\r\n1\r\n");
}

TEST_F(transactions, keys_are_watched_until_exec_discard_or_unwatch) {
  for (const std::string end : {"MULTI\r\nEXEC", "MULTI\r\nDISCARD", "UNWATCH", "RESET"}) {
    say("SET k 1\r\nWATCH k\r\n" + end + "\r\nSET k 2\r\n");
    EXPECT_TRUE(say("MULTI\r\nGET k\r\nEXEC\r\n").ends_with("*1\r\n$1\r\n2\r\n")) << end;
  }
}

TEST_F(transactions, a_transaction_ends_with_exec_discard_or_reset) {
  EXPECT_EQ(say("EXEC\r\nDISCARD\r\n"),
            "-ERR EXEC without MULTI\r\n-ERR DISCARD without MULTI\r\n");
  EXPECT_EQ(say("MULTI\r\nMULTI\r\nSET a 1\r\nDISCARD\r\nGET a\r\n"),
            "+OK\r\n-ERR MULTI calls can not be nested\r\n+QUEUED\r\n+OK\r\n$-1\r\n");
  EXPECT_EQ(say("MULTI\r\nSET a 1\r\nRESET\r\nGET a\r\n"), "+OK\r\n+QUEUED\r\n+RESET\r\n$-1\r\n");
}

TEST_F(transactions, a_failure_is_one_answer) {
  connection_.on_bytes("MULTI\r\nSET a 1\r\nSET b 1\r\nEXEC\r\n");
  const auto actions = connection_.take_actions();
  ASSERT_EQ(shapes(actions), "P1");
  connection_.on_failure(actions[0].id, failure::no_leader);
  EXPECT_EQ(connection_.take_output().substr(0, 33), "+OK\r\n+QUEUED\r\n+QUEUED\r\n-NOLEADER ");
  EXPECT_EQ(connection_.bytes_held(), 0u);
}

TEST_F(transactions, a_transaction_has_a_bound) {
  const std::string value(1 << 20, 'x');
  std::string last = say("MULTI\r\n");
  for (size_t sent = 0; sent <= transaction::max_bytes; sent += value.size())
    last = say("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1048576\r\n" + value + "\r\n");
  EXPECT_EQ(last, "-ERR transaction is longer than 16777216 bytes\r\n");
  EXPECT_EQ(say("EXEC\r\n").substr(0, 10), "-EXECABORT");
}

TEST_F(transactions, the_answers_to_a_transaction_have_a_bound) {
  say("SETRANGE a 33000000 x\r\n");
  EXPECT_TRUE(say("MULTI\r\nINCR n\r\nGET a\r\nGET a\r\nGET a\r\nEXEC\r\n")
                  .ends_with("QUEUED\r\n" + kv::transaction_too_long.reply()));
  EXPECT_EQ(say("EXISTS n\r\n"), ":0\r\n");
}

TEST_F(transactions, hello_3_changes_how_absence_is_written) {
  EXPECT_EQ(say("GET a\r\nHELLO 3\r\nGET a\r\nMGET a b\r\n").substr(0, 12), "$-1\r\n%7\r\n$6\r");
  EXPECT_EQ(say("GET a\r\nMGET a b\r\n"), "_\r\n*2\r\n_\r\n_\r\n");
  EXPECT_EQ(say("MULTI\r\nGET a\r\nEXEC\r\n"), "+OK\r\n+QUEUED\r\n*1\r\n_\r\n");
  EXPECT_EQ(say("RESET\r\nGET a\r\n"), "+RESET\r\n$-1\r\n");
}

TEST_F(transactions, answers_of_the_gateway_stand_between_replies_of_any_form) {
  say("HSET h f v\r\nZADD z 1 m\r\n");
  EXPECT_TRUE(
      say("MULTI\r\nHGETALL h\r\nPING\r\nZMPOP 1 z MIN\r\nGET no\r\nPING\r\nEXEC\r\n")
          .ends_with("*5\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n+PONG\r\n"
                     "*2\r\n$1\r\nz\r\n*1\r\n*2\r\n$1\r\nm\r\n$1\r\n1\r\n$-1\r\n+PONG\r\n"));
}

TEST_F(transactions, logindex_tells_its_entry) {
  EXPECT_EQ(say("LOGINDEX\r\n"), ":1\r\n");
  EXPECT_TRUE(say("MULTI\r\nLOGINDEX\r\nSET lock me NX PX 9\r\nLOGINDEX\r\nEXEC\r\n")
                  .ends_with("*3\r\n:2\r\n+OK\r\n:2\r\n"));
}

TEST_F(transactions, in_a_session_it_happens_once) {
  const std::string begin = "MULTI\r\nINCR n\r\nPING\r\nGET n\r\n";
  const auto first = say(begin + "SESSION me 1 EXEC\r\n");
  EXPECT_TRUE(first.ends_with("*3\r\n:1\r\n+PONG\r\n$1\r\n1\r\n")) << first;
  lone_connection again(2);
  EXPECT_EQ(say(again, begin + "SESSION me 1 EXEC\r\n"), first);
  EXPECT_TRUE(say(begin + "SESSION me 2 EXEC\r\n").ends_with("$1\r\n2\r\n"));
  EXPECT_TRUE(say(begin + "SESSION me 1 EXEC\r\nGET n\r\n")
                  .ends_with("2 already; nothing happened now\r\n$1\r\n2\r\n"));
}

// Nil would tell the client that nothing happened.
TEST_F(transactions, in_a_session_it_gets_its_first_answer_whatever_became_of_watched_keys) {
  const std::string rest = "MULTI\r\nINCR n\r\nSESSION me 1 EXEC\r\n";
  for (const std::string between : {"", "INCR n\r\n", "INCR n\r\nGET n\r\n"})
    EXPECT_TRUE(say(("WATCH n\r\n" + between).append(rest)).ends_with("*1\r\n:1\r\n")) << between;
}

TEST_F(transactions, a_session_gives_a_whole_reply_to_another_command_with_the_same_sequence) {
  say("MULTI\r\nINCR n\r\nSESSION me 1 EXEC\r\n");
  EXPECT_EQ(say("SESSION me 1 INCR n\r\nSESSION me 2 INCR n\r\n"), "*1\r\n:1\r\n:2\r\n");
  EXPECT_EQ(say("MULTI\r\nPING\r\nSESSION me 2 EXEC\r\n"), "+OK\r\n+QUEUED\r\n:2\r\n");
}

TEST_F(transactions, of_a_long_reply_a_session_keeps_that_it_happened) {
  const std::string all = "MULTI\r\nGET long\r\nINCR n\r\nSESSION me 1 EXEC\r\n";
  EXPECT_GT(say("SETRANGE long 70000 x\r\n" + all).size(), 70'000u);
  EXPECT_NE(say(all).find("+QUEUED\r\n-DONE "), std::string::npos);
  EXPECT_EQ(say("GET n\r\n"), "$1\r\n1\r\n");
}

TEST_F(transactions, a_wrong_session_ends_it_and_nothing_happens) {
  for (const std::string wrong : {"SESSION me 0 EXEC", "SESSION me 1 EXEC now"}) {
    const auto said = say("MULTI\r\nINCR n\r\n" + wrong + "\r\nGET n\r\n");
    EXPECT_TRUE(said.starts_with("+OK\r\n+QUEUED\r\n-EXECABORT ") && said.ends_with("$-1\r\n"))
        << said;
  }
  EXPECT_EQ(say("SESSION me 1 EXEC\r\n"), "-ERR EXEC without MULTI\r\n");
}

// The session would go back to the transaction's sequence.
TEST_F(transactions, in_a_session_its_commands_have_none_of_their_own) {
  EXPECT_TRUE(say("MULTI\r\nSESSION me 1 INCR n\r\nSESSION me 1 EXEC\r\n")
                  .ends_with("*1\r\n-ERR SESSION calls can not be nested\r\n"));
}

TEST_F(transactions, its_reads_do_not_take_the_room_of_its_writes) {
  std::string all = "SETRANGE a 999 x\r\nMULTI\r\nINCR n\r\n";
  for (int i = 0; i < 6000; ++i) all += "GET a\r\n";
  EXPECT_TRUE(say(all + "GETDEL a\r\nEXISTS a\r\nEXEC\r\n").ends_with("x\r\n:0\r\n"));
}

class selecting : public testing::Test, protected served_connection {};

TEST_F(selecting, in_a_transaction_lasts_only_if_that_runs) {
  say("SET k 0\n");
  for (const std::string lines : {"MULTI\nSELECT 1\nDISCARD\n", "MULTI\nSELECT 1\nGET\nEXEC\n",
                                  "WATCH w\nINCR w\nMULTI\nSELECT 1\nEXEC\n"})
    EXPECT_TRUE(say(lines + "GET k\n").ends_with("$1\r\n0\r\n")) << lines;
  EXPECT_TRUE(say("MULTI\nSELECT 1\nSET k 1\nEXEC\nGET k\n").ends_with("$1\r\n1\r\n"));
  EXPECT_TRUE(say("MULTI\nSELECT 0\nEXEC\nGET k\n").ends_with("$1\r\n0\r\n"));
}

}  // namespace
}  // namespace troupe::redis
