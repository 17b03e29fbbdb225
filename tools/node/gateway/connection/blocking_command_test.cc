#include "tools/node/gateway/connection/blocking_command.h"

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

class blocking_command_test : public testing::Test, protected served_connection {
 protected:
  // Something may have come.
  std::string try_again() {
    connection_.try_again();
    return say("");
  }

  std::string after_offers() {
    for (auto& reply : services_.feed->take().replies) connection_.offer(std::move(reply));
    return say("");
  }

  lone_connection other_{2};
};

TEST_F(blocking_command_test, a_client_waits_until_there_is_something) {
  EXPECT_EQ(say("BLPOP q r 1.5\r\nPING\r\n"), "");
  ASSERT_NE(connection_.awaited(), nullptr);
  EXPECT_EQ(connection_.awaited()->longest(), std::chrono::milliseconds(1500));
  EXPECT_EQ(try_again(), "");
  say(other_, "RPUSH r a\r\n");
  EXPECT_EQ(try_again(), "*2\r\n$1\r\nr\r\n$1\r\na\r\n+PONG\r\n");
  EXPECT_EQ(connection_.awaited(), nullptr);
}

TEST_F(blocking_command_test, xread_gets_an_entry_that_is_removed_right_after) {
  for (const std::string writes :
       {"XADD s 1 f seen\nDEL s\n", "GET k\nXADD s 1 f seen\nXDEL s 1\n",
        "XADD s 1 f seen\nXADD s MAXLEN 1 2 f next\n", "XADD t 1 f seen\nRENAME t s\nFLUSHALL\n",
        "SELECT 1\nXADD s 1 f seen\nSWAPDB 0 1\nSWAPDB 0 1\n"}) {
    EXPECT_EQ(say("FLUSHALL\nXREAD BLOCK 0 STREAMS s $\n"), "+OK\r\n");
    say(other_, writes);
    ASSERT_TRUE(after_offers().ends_with("seen\r\n")) << writes;
  }
}

TEST_F(blocking_command_test, xread_sees_nothing_inside_a_transaction) {
  say("XREAD BLOCK 0 STREAMS s 0\n");
  say(other_, "MULTI\nXADD s 1 f v\nDEL s\nEXEC\n");
  EXPECT_EQ(after_offers(), "");
}

TEST_F(blocking_command_test, xread_does_not_get_the_entry_of_an_earlier_one) {
  say("XREAD BLOCK 0 STREAMS s 0\n");
  say(other_, "XADD s 1 f v\n");
  EXPECT_NE(try_again(), "");
  say("XREAD BLOCK 0 STREAMS s 1\n");
  EXPECT_EQ(after_offers(), "");
}

TEST_F(blocking_command_test, xread_gets_an_entry_that_overtakes_its_first_outcome) {
  connection_.on_bytes("XREAD BLOCK 0 STREAMS s 0\n");
  const auto first = connection_.take_actions().at(0);
  const auto nothing = results_of(first);
  say(other_, "XADD s 1 f seen\nDEL s\n");
  EXPECT_EQ(after_offers(), "");
  connection_.on_results(first.id, nothing);
  EXPECT_TRUE(say("").ends_with("seen\r\n"));
}

TEST_F(blocking_command_test, xread_prefers_an_offer_to_the_later_entry_of_a_repeated_ask) {
  say("XREAD BLOCK 0 STREAMS s 0\n");
  say(other_, "XADD s 1 f seen\nDEL s\nXADD s 2 f later\n");
  connection_.try_again();
  const auto repeated = connection_.take_actions().at(0);
  const auto later = results_of(repeated);
  EXPECT_EQ(after_offers(), "");
  connection_.on_results(repeated.id, later);
  EXPECT_TRUE(say("").ends_with("seen\r\n"));
  EXPECT_EQ(say("PING\n"), "+PONG\r\n");
}

TEST_F(blocking_command_test, xread_keeps_an_offer_until_the_budget_has_room) {
  budget scarce{1};
  budget::share others(scarce, [] {});
  connection reader({.id = 3, .number = 3}, {}, scarce, [] {});
  const std::string value(2 * budget::free_bytes, 'x');
  say(reader, "XREAD BLOCK 0 STREAMS s 0\n");
  say(other_, "XADD s 1 f " + value + "\nDEL s\n");
  others.hold(2 * budget::free_bytes);
  reader.offer(services_.feed->take().replies.at(0));
  EXPECT_EQ(say(reader, ""), "");
  others.hold(0);
  EXPECT_TRUE(say(reader, "").ends_with(value + "\r\n"));
}

TEST_F(blocking_command_test, a_client_whose_time_is_over_gets_nil) {
  EXPECT_EQ(say("BLMOVE q r LEFT LEFT 1\r\nPING\r\n"), "");
  connection_.end_wait();
  EXPECT_EQ(say(""), "*-1\r\n+PONG\r\n");
}

TEST_F(blocking_command_test, a_client_that_waits_is_read_and_takes_nothing_when_it_hangs_up) {
  EXPECT_EQ(say("BLPOP q 0\r\n"), "");
  EXPECT_TRUE(connection_.wants_input());
  EXPECT_EQ(say("LLEN q\r\n"), "");
  EXPECT_TRUE(connection_.wants_input());
  connection_.close();
  say(other_, "RPUSH q a\r\n");
  EXPECT_EQ(say(""), "*-1\r\n:1\r\n");
  EXPECT_TRUE(connection_.finished());
}

TEST_F(blocking_command_test, whoever_gives_up_makes_room_for_the_next) {
  say("BLPOP q 1\r\n");
  say(other_, "BLPOP q 1\r\n");
  connection_.end_wait();
  EXPECT_EQ(say("RPUSH q a\r\n"), "*-1\r\n:1\r\n");
  other_.try_again();
  EXPECT_EQ(say(other_, ""), "*2\r\n$1\r\nq\r\n$1\r\na\r\n");
}

TEST_F(blocking_command_test, what_a_client_sends_while_it_waits_is_bounded) {
  say("BLPOP q 0\r\n");
  for (int i = 0; i < 5; ++i) say("ECHO " + std::string(4000, 'x') + "\r\n");
  EXPECT_FALSE(connection_.wants_input());
}

TEST_F(blocking_command_test, what_came_in_time_is_not_lost) {
  EXPECT_EQ(say("BLPOP q 1\r\n"), "");
  connection_.try_again();
  const auto tries = connection_.take_actions();
  ASSERT_EQ(tries.size(), 1u);
  connection_.end_wait();
  EXPECT_FALSE(connection_.has_output());
  connection_.on_results(tries[0].id, replies(1, "$1\r\na\r\n"));
  EXPECT_EQ(connection_.take_output(), "$1\r\na\r\n");
}

TEST_F(blocking_command_test, the_last_try_ends_the_wait) {
  EXPECT_EQ(say("BLMOVE q r LEFT LEFT 1\r\n"), "");
  connection_.try_again();
  const auto tries = connection_.take_actions();
  connection_.end_wait();
  connection_.try_again();
  connection_.on_results(tries[0].id, replies(1, "$-1\r\n"));
  EXPECT_EQ(say("PING\r\n"), "*-1\r\n+PONG\r\n");
}

TEST_F(blocking_command_test, nobody_waits_in_a_transaction_or_a_session) {
  EXPECT_EQ(say("MULTI\r\nBLPOP q 0\r\nEXEC\r\n"), "+OK\r\n+QUEUED\r\n*1\r\n*-1\r\n");
  EXPECT_EQ(say("SESSION me 1 BLPOP q 0\r\n"), "*-1\r\n");
}

TEST_F(blocking_command_test, a_wrong_time_is_an_error) {
  EXPECT_EQ(say("BLPOP q x\r\n"), "-ERR timeout is not a float or out of range\r\n");
  EXPECT_EQ(say("BLPOP q -1\r\n"), "-ERR timeout is negative\r\n");
}

TEST_F(blocking_command_test, pops_return_long_values) {
  const std::string value(100'000, 'x');
  const std::string reply = "$100000\r\n" + value + "\r\n";
  for (int i = 0; i < 3; ++i) say(other_, "*3\r\n$5\r\nRPUSH\r\n$1\r\nq\r\n" + reply);
  EXPECT_EQ(say("LPOP q\r\n"), reply);
  EXPECT_EQ(say("BLPOP q 0\r\n"), "*2\r\n$1\r\nq\r\n" + reply);
  EXPECT_EQ(say("LPOP q\r\nLLEN q\r\n"), reply + ":0\r\n");
}

}  // namespace
}  // namespace troupe::redis
