#include "tools/gateway/connection/blocking_command.h"

#include <gtest/gtest.h>

#include "tools/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

class blocking_command_test : public testing::Test, protected served_connection {
 protected:
  // Something may have come.
  std::string try_again() {
    connection_.try_again();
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
