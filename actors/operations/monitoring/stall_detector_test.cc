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

}  // namespace
}  // namespace troupe::monitoring
