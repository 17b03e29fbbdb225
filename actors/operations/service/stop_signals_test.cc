// The handlers of signals are there only while a service runs.
#include "actors/operations/service/stop_signals.h"

#include <csignal>

#include <gtest/gtest.h>

namespace troupe::service {
namespace {

auto handler_of(int number) {
  struct sigaction action {};
  ::sigaction(number, nullptr, &action);
  return action.sa_handler;
}

TEST(stop_signals_test, a_hangup_reloads_and_a_termination_ends_the_wait) {
  stop_signals signals;
  ASSERT_EQ(std::raise(SIGHUP), 0);
  int reloads = 0;
  signals.await([&] { EXPECT_EQ(std::raise(++reloads < 3 ? SIGHUP : SIGTERM), 0); });
  EXPECT_EQ(reloads, 3);
  EXPECT_TRUE(stop_signals::is_stopping());
}

TEST(stop_signals_test, the_program_gets_its_handlers_back_when_the_last_service_has_ended) {
  const auto earlier = std::signal(SIGINT, SIG_IGN);
  {
    const stop_signals first;
    { const stop_signals second; }
    ASSERT_EQ(std::raise(SIGINT), 0);
    EXPECT_TRUE(stop_signals::is_stopping());
  }
  EXPECT_FALSE(stop_signals::is_stopping());
  EXPECT_EQ(handler_of(SIGTERM), SIG_DFL);
  EXPECT_EQ(std::signal(SIGINT, earlier), SIG_IGN);
}

}  // namespace
}  // namespace troupe::service
