#include "actors/hosts/placement/move_runner.h"

#include <thread>

#include <gtest/gtest.h>

#include "actors/node.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"

namespace troupe::planning {
namespace {

TEST(move_runner_test, a_group_that_always_fails_does_not_keep_the_others_from_their_target) {
  std::promise<void> moved;
  caf::actor_system_config config;
  prepare(config);
  caf::actor_system system(config);
  const auto threads = detail::admin_threads::real();
  move_runner runner(system, *threads, [&](const replica_move& m, const auto& /*cancelled*/) {
    if (m.group == "b") moved.set_value();
    return m.group == "b" ? absl::OkStatus() : absl::FailedPreconditionError("never");
  });
  const std::vector<replica_move> moves{{"a", node_id(1), node_id(2)},
                                        {"b", node_id(1), node_id(2)}};
  runner.set_waiting(moves);
  while (!runner.get().running.empty()) std::this_thread::yield();
  auto done = moved.get_future();
  const auto has_moved = [&](int ms) {
    return done.wait_for(std::chrono::milliseconds(ms)) == std::future_status::ready;
  };
  while (!has_moved(50) && !runner.get().resting.empty()) continue;
  if (!has_moved(0)) runner.set_waiting(moves);
  EXPECT_TRUE(has_moved(60'000));
}

}  // namespace
}  // namespace troupe::planning
