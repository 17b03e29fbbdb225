#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <future>
#include <iostream>
#include <optional>
#include <sstream>

#include <glog/logging.h>
#include <gtest/gtest.h>

#include "proto/check.h"
#include "proto/logging/async_stderr.h"
#include "proto/logging/log_queue.h"

namespace troupe {
namespace {

// A pipe that nobody reads until read_all().
class logging_test : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(::pipe(ends_), 0); }
  void TearDown() override { ::close(ends_[0]); }

  int input() const { return ends_[1]; }

  std::string read_all() const {
    std::string all;
    char piece[4096];
    for (ssize_t n; (n = ::read(ends_[0], piece, sizeof piece)) > 0;) all.append(piece, n);
    return all;
  }

  // Prints more than pipe and queue hold, and then once in each other way.
  void flood_stderr() const {
    ::dup2(input(), STDERR_FILENO);
    make_stderr_async();
    for (int i = 0; i < 5000; ++i) std::fprintf(stderr, "%1000d\n", i);
    std::cerr << "by cerr\n";
    LOG(WARNING) << "by glog";
  }

  void expect_last_lines(const char* last) const {
    ::close(input());
    const auto log = read_all();
    for (const auto* text : {"log lines dropped", "by cerr", "by glog", last})
      EXPECT_NE(log.find(text), std::string::npos) << text;
  }

 private:
  int ends_[2] = {};
};

TEST_F(logging_test, each_line_arrives_in_order_or_is_counted_in_its_place) {
  constexpr uint64_t count = 100'000;
  ::fcntl(input(), F_SETFL, O_NONBLOCK);
  std::optional<log_queue> queue(std::in_place, input(), 10'000);
  for (uint64_t i = 0; i < count; ++i) queue->add(std::to_string(i) + "\n");
  const auto dropped = queue->dropped();
  auto log = std::async(std::launch::async, [this] { return read_all(); });
  queue.reset();
  ::close(input());

  uint64_t arrived = 0, reported = 0;
  std::istringstream lines(log.get());
  for (std::string line; std::getline(lines, line);)
    if (line.starts_with("log lines dropped"))
      reported += std::stoull(line.substr(line.rfind(' ')));
    else
      ASSERT_EQ(line, std::to_string(reported + arrived++));
  EXPECT_GT(dropped, 0u);
  EXPECT_EQ(reported, dropped);
  EXPECT_EQ(arrived + reported, count);
}

TEST_F(logging_test, lines_that_cannot_be_written_are_counted) {
  log_queue queue(-1, 100);
  queue.add("one\ntwo\n");
  queue.flush_before_exit(std::chrono::minutes(1));
  EXPECT_EQ(queue.dropped(), 2u);
}

TEST_F(logging_test, a_process_exits_with_its_last_lines_while_the_reader_stalls) {
  EXPECT_EXIT((flood_stderr(), std::fputs("goodbye\n", stderr), std::exit(1)),
              testing::ExitedWithCode(1), "");
  expect_last_lines("goodbye");
}

TEST_F(logging_test, a_broken_invariant_gets_out_while_the_reader_stalls) {
  EXPECT_EXIT(
      {
        flood_stderr();
        TROUPE_CHECK(input() < 0, "the rule");
      },
      testing::KilledBySignal(SIGABRT), "");
  expect_last_lines("invariant broken: the rule");
}

TEST_F(logging_test, a_signal_handler_of_the_program_stays) {
  const auto own = [](int) { std::_Exit(7); };
  EXPECT_EXIT((std::signal(SIGABRT, own), make_stderr_async(), std::abort()),
              testing::ExitedWithCode(7), "");
}

}  // namespace
}  // namespace troupe
