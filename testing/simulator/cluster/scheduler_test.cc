#include "testing/simulator/cluster/scheduler.h"

#include <gtest/gtest.h>

#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"

namespace troupe::sim {
namespace {

using namespace std::chrono_literals;

class scheduler_test : public ::testing::Test {
 protected:
  using ends = std::vector<std::pair<char, int64_t>>;  // which actor, and its clock in ms

  scheduler_test() {
    steps_.allow_spending([](caf::scheduled_actor&) { return true; });
  }

  // The actor spends as many milliseconds as each message says.
  caf::actor spawn_worker(char name) {
    return steps_.system().spawn([this, name](caf::event_based_actor* self) -> caf::behavior {
      return {[this, self, name](int32_t ms) {
        steps_.spend(ms * 1ms);
        ends_.emplace_back(name, (self->clock().now() - start_) / 1ms);
      }};
    });
  }
  void run_until(duration time) {
    while (steps_.now() < start_ + time) steps_.step(start_ + time);
  }

  ends ends_;
  dice chance_{1};
  scheduler steps_{chance_};
  const instant start_ = steps_.now();
};

TEST_F(scheduler_test, a_handler_that_takes_time_delays_only_its_own_actor) {
  const auto a = spawn_worker('a'), b = spawn_worker('b');
  for (const int32_t ms : {100, 10}) caf::anon_send(a, ms);
  for (const int32_t ms : {30, 200}) caf::anon_send(b, ms);
  run_until(1s);
  EXPECT_EQ(ends_, (ends{{'b', 30}, {'a', 100}, {'a', 110}, {'b', 230}}));
}

TEST_F(scheduler_test, a_pause_stops_a_handler_halfway) {
  const auto a = spawn_worker('a');
  caf::anon_send(a, int32_t{100});
  run_until(50ms);
  steps_.pause(a.id());
  run_until(500ms);
  steps_.resume(a.id());
  run_until(1s);
  EXPECT_EQ(ends_, (ends{{'a', 500}}));
}

TEST_F(scheduler_test, draining_ends_all_handlers_at_once) {
  const auto a = spawn_worker('a');
  for (const int32_t ms : {100, 100}) caf::anon_send(a, ms);
  run_until(50ms);
  steps_.drain();
  EXPECT_EQ(ends_, (ends{{'a', 50}, {'a', 50}}));
}

}  // namespace
}  // namespace troupe::sim
