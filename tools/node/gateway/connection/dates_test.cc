// Clients send and get dates of the calendar, while the machine's time is an hour ahead.
#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

class dates_test : public testing::Test, protected served_connection {
 protected:
  static constexpr uint64_t now = 1'700'000'000;

  dates_test() : served_connection(log_time((now + 3600) * 1000 + 250)) {}
  std::string ask(const std::string& lines) { return say(client_, lines); }

  time_offset offset_ = std::chrono::hours(1);
  budget budget_{SIZE_MAX};
  connection client_{
      {.offset = [this] { return offset_; }, .memory = gauge_.get()}, {}, budget_, [] {}};
};

TEST_F(dates_test, every_way_to_name_a_date_means_the_calendars) {
  for (const std::string command :
       {"SET k v EXAT 1700000600", "SET k v PXAT 1700000600000", "GETEX k EXAT 1700000600",
        "GETEX k PXAT 1700000600000", "EXPIREAT k 1700000600", "PEXPIREAT k 1700000600000",
        "SESSION me 1 EXPIREAT k 1700000600"}) {
    ask("SET k v\r\n" + command + "\r\n");
    EXPECT_EQ(ask("PTTL k\r\nEXPIRETIME k\r\nREAD lease PEXPIRETIME k\r\n"),
              ":599750\r\n:1700000600\r\n:1700000600000\r\n")
        << command;
  }
  EXPECT_EQ(ask("EXPIREAT k 1699999999\r\nEXISTS k\r\n"), ":1\r\n:0\r\n");
  EXPECT_EQ(ask("SET k v PXAT 9223372036854775807\r\nEXISTS k\r\n"), "+OK\r\n:1\r\n");
}

TEST_F(dates_test, replies_have_such_dates_in_pipelines_transactions_and_watches) {
  const std::string time = "*2\r\n$10\r\n1700000000\r\n$6\r\n250000\r\n";
  EXPECT_EQ(ask("STRLEN k\r\nTIME\r\nINCR k\r\nEXPIRETIME k\r\nEXPIRETIME none\r\nINCR k\r\n"),
            ":0\r\n" + time + ":1\r\n:-1\r\n:-2\r\n:2\r\n");
  EXPECT_EQ(ask("WATCH k\r\nTIME\r\n"), "+OK\r\n" + time);
  ask("MULTI\r\nPING\r\nEXPIRE k 10\r\nEXPIRETIME k\r\nINCR k\r\nTIME\r\n");
  EXPECT_EQ(ask("EXEC\r\n"), "*5\r\n+PONG\r\n:1\r\n:1700000010\r\n:3\r\n" + time);
}

TEST_F(dates_test, dates_are_refused_while_the_offset_is_unknown_and_durations_are_not) {
  offset_.reset();
  EXPECT_EQ(ask("SET k v EX 10\r\n"), "+OK\r\n");
  for (const std::string command :
       {"SET k w EXAT 1700000600", "GETEX k PXAT 5", "EXPIREAT k 5", "TIME", "EXPIRETIME k"})
    EXPECT_TRUE(ask(command + "\r\n").starts_with("-NOLEADER")) << command;
  ask("MULTI\r\nDEL k\r\nEXPIREAT k 5\r\n");
  EXPECT_TRUE(ask("EXEC\r\n").starts_with("-EXECABORT"));
  EXPECT_EQ(ask("GET k\r\nTTL k\r\n"), "$1\r\nv\r\n:10\r\n");
  EXPECT_TRUE(ask("READ stale TIME\r\n").starts_with("*2"));
}

}  // namespace
}  // namespace troupe::redis
