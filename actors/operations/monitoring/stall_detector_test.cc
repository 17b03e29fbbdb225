#include "actors/operations/monitoring/stall_detector.h"

#include "actors/protocol/handle/raft_fixture.h"

namespace troupe::monitoring {
namespace {

using stall_detector_test = virtual_raft_test;

TEST_F(stall_detector_test, actors_are_stalled_only_while_they_do_not_run) {
  start_led(1, members_of({1}));
  stall_detector detector(nodes_[0]);
  for (int i = 0; i <= 10; ++i) detector.tick();
  auto stalled = detector.get();
  EXPECT_EQ(stalled.server, 10 * stall_detector::interval);
  EXPECT_EQ(stalled.machine, 10 * stall_detector::interval);
  run();
  detector.tick();
  stalled = detector.get();
  EXPECT_EQ(stalled.server + stalled.machine + stalled.disk + stalled.writes, duration());
}

TEST_F(stall_detector_test, a_write_that_is_never_applied_is_a_stall) {
  start_led(3, members_of({1, 2, 3}));
  auto& node = *leader();
  for (auto& other : nodes_)
    if (&other != &node) other.stop();
  run();
  const auto pending = node.write("add");
  stall_detector detector(node);
  for (int i = 0; i <= 10; ++i) {
    run();
    detector.tick();
  }
  EXPECT_EQ(detector.get().writes, 10 * stall_detector::interval);
  EXPECT_EQ(detector.get().server, duration());
}

// Each command takes one interval of the detector.
class slow_machine final : public machine {
 public:
  explicit slow_machine(std::function<void()> pass_interval)
      : pass_interval_(std::move(pass_interval)) {}

  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto command : commands) {
      pass_interval_();
      results.add(command);
    }
  }
  void query(std::string_view question, frames& results) override { results.add(question); }

 private:
  std::function<void()> pass_interval_;
};

TEST_F(stall_detector_test, a_replay_of_slow_commands_is_no_stall_of_the_machine) {
  auto o = options_of(node_id(1), network_);
  o.genesis = members_of({1});
  auto first = start_node(system_, o).value();
  ASSERT_TRUE(run_until([&] { return first.is_leader(); }));
  got(first.write("add"));
  got(first.write_many(commands(1000)));
  first.stop();
  run();

  std::optional<stall_detector> detector;
  duration longest_stall{};
  int applied = 0;
  o.machine = std::make_shared<slow_machine>([&] {
    time_.set_time(now() + stall_detector::interval);
    detector->tick();
    longest_stall = std::max(longest_stall, detector->get().machine);
    ++applied;
  });
  detector.emplace(nodes_.emplace_back(start_node(system_, o).value()));
  ASSERT_TRUE(run_until([&] { return applied == 1001; }));
  EXPECT_GT(longest_stall, duration());
  EXPECT_LE(longest_stall, std::chrono::seconds(1));
}

}  // namespace
}  // namespace troupe::monitoring
