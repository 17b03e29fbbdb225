// Reads between the writes of a pipeline.
#include "tools/node/gateway/connection/pipeline.h"

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

class mixed_pipeline : public testing::Test, protected served_connection {
 protected:
  static std::string set(const std::string& value) {
    return "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$" + std::to_string(value.size()) + "\r\n" + value +
           "\r\n";
  }
};

TEST_F(mixed_pipeline, reads_between_writes_cost_no_round) {
  std::string lines, expected;
  for (int i = 0; i < 200; ++i) {
    lines += "SET a " + std::to_string(i) + "\r\nGET a\r\n";
    expected +=
        "+OK\r\n$" + std::to_string(std::to_string(i).size()) + "\r\n" + std::to_string(i) + "\r\n";
  }
  EXPECT_EQ(say(lines), expected);
  // The first write, and behind it at once one entry for all the rest.
  EXPECT_EQ(shapes_, "P1 P1 ");
  EXPECT_EQ(connection_.bytes_held(), 0u);
}

TEST_F(mixed_pipeline, reads_alone_stay_out_of_the_log) {
  EXPECT_EQ(say("GET a\r\nGET a\r\n"), "$-1\r\n$-1\r\n");
  EXPECT_EQ(say("SET a 1\r\nGET a\r\nREAD stale GET a\r\nSET a 2\r\nGET a\r\n"),
            "+OK\r\n$1\r\n1\r\n$1\r\n1\r\n+OK\r\n$1\r\n2\r\n");
  EXPECT_EQ(shapes_, "R2 P1 R1 R1 P1 R1 ");
}

TEST_F(mixed_pipeline, a_long_value_is_asked_for_again_and_the_replies_keep_their_order) {
  const std::string value(5 << 20, 'x');
  const std::string bulk = "$5242880\r\n" + value + "\r\n";
  const auto said = say(set(value) + "GET a\r\nINCR n\r\nGET a\r\nSTRLEN a\r\nINCR n\r\n");
  EXPECT_TRUE(said == "+OK\r\n" + bulk + ":1\r\n" + bulk + ":5242880\r\n:2\r\n");
  EXPECT_EQ(connection_.bytes_held(), 0u);
  EXPECT_EQ(say("INCR n\r\n"), ":3\r\n");
}

TEST_F(mixed_pipeline, no_read_sees_a_later_write_however_long_the_replies_are) {
  std::string lines, expected;
  for (int i = 0; i < 100; ++i) {
    const auto key = " k" + std::to_string(i);
    const int size = i == 50 ? 5'000'000 : 100'000;
    say("SETRANGE" + key + " " + std::to_string(size - 1) + " x\r\n");
    lines.append("GET").append(key).append("\r\nDEL").append(key).append(
        i % 40 == 0 ? "\r\nPING\r\n" : "\r\n");
    resp::append_bulk(expected, std::string(size - 1, '\0') + 'x');
    expected += i % 40 == 0 ? ":1\r\n+PONG\r\n" : ":1\r\n";
  }
  EXPECT_TRUE(say(lines) == expected);
  EXPECT_EQ(connection_.bytes_held(), 0u);
}

TEST_F(mixed_pipeline, writes_return_long_values) {
  const std::string value(100'000, 'x');
  for (const std::string write : {"GETSET a 1", "SET a 1 GET", "GETDEL a", "GETEX a EX 9"})
    EXPECT_TRUE(say(set(value) + write + "\r\nEXISTS no\r\n") ==
                "+OK\r\n$100000\r\n" + value + "\r\n:0\r\n")
        << write;
}

TEST_F(mixed_pipeline, a_full_disk_refuses_only_its_writes) {
  connection_.on_bytes("GET a\r\nINCR n\r\n");
  connection_.on_failure(connection_.take_actions()[0].id, failure::read_only);
  EXPECT_EQ(shapes(connection_.take_actions()), "R1");
}

TEST_F(mixed_pipeline, a_failure_answers_each_command) {
  connection_.on_bytes("GET a\r\nINCR n\r\nINCR n\r\n");
  const auto actions = connection_.take_actions();
  connection_.on_failure(actions[0].id, failure::busy);
  const auto said = connection_.take_output();
  EXPECT_EQ(std::ranges::count(said, '\n'), 3);
  EXPECT_EQ(connection_.bytes_held(), 0u);
}

}  // namespace
}  // namespace troupe::redis
