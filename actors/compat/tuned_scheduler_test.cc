// A test that fails here may hang until its timeout.
#include <atomic>
#include <chrono>
#include <future>
#include <latch>
#include <memory>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "actors/node.h"
#include "actors/remote.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/scoped_actor.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<int>)

namespace troupe::compat {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

class tuned_scheduler_test : public testing::Test {
 protected:
  struct config : caf::actor_system_config {
    config() {
      prepare(*this);
      tune(*this);
      set("scheduler.max-threads", size_t{2});
      set("work-stealing.relaxed-sleep-duration", caf::timespan(hours(1)));
    }
  };

  config config_;
  std::optional<caf::actor_system> system_{config_};
};

TEST_F(tuned_scheduler_test, delayed_messages_arrive_in_the_order_of_their_times_and_not_early) {
  caf::scoped_actor self(*system_);
  const auto start = self->clock().now() + milliseconds(200);
  self->scheduled_send(self, start + hours(1), -1);
  for (const int after : {10, 30, 20, 20})
    self->scheduled_send(self, start + milliseconds(after), after);
  std::vector<int> got;
  while (got.size() < 4)
    self->receive([&](int after) {
      EXPECT_GE(self->clock().now(), start + milliseconds(after));
      got.push_back(after);
    });
  EXPECT_EQ(got, (std::vector{10, 20, 20, 30}));
}

TEST_F(tuned_scheduler_test, requests_and_behaviors_keep_their_timeouts) {
  const caf::scoped_actor silent(*system_);
  std::promise<caf::error> failed;
  const auto actor = system_->spawn([&](caf::event_based_actor* asker) {
    asker->become(caf::after(milliseconds(1)) >> [&, asker] {
      asker->unbecome();
      asker->request(caf::actor_cast<caf::actor>(silent), milliseconds(1), 1)
          .then([] {}, [&](const caf::error& e) { failed.set_value(e); });
    });
  });
  EXPECT_EQ(failed.get_future().get(), caf::sec::request_timeout);
  silent->wait_for(actor);
}

TEST_F(tuned_scheduler_test, the_system_drops_a_delayed_message_when_it_exits) {
  auto payload = std::make_shared<int>();
  const std::weak_ptr watched = payload;
  system_->spawn([&](caf::event_based_actor* self) {
    self->delayed_send(self, hours(1), std::move(payload));
  });
  system_->await_all_actors_done();
  EXPECT_FALSE(watched.expired());
  system_.reset();
  EXPECT_TRUE(watched.expired());
}

// Here a sleeping worker would not steal for an hour.
TEST_F(tuned_scheduler_test, a_worker_with_many_jobs_wakes_another) {
  std::promise<void> ran;
  std::atomic_flag told;
  std::vector<caf::actor> actors(100);
  std::latch started(std::ssize(actors));
  for (auto& actor : actors)
    actor = system_->spawn([&]() -> caf::behavior {
      started.count_down();
      return {[&](int) {
        if (!told.test_and_set()) ran.set_value();
      }};
    });
  started.wait();
  std::this_thread::sleep_for(milliseconds(100));
  system_->spawn([&](caf::event_based_actor* self) {
    for (const auto& actor : std::exchange(actors, {})) self->send(actor, 1);
    EXPECT_EQ(ran.get_future().wait_for(std::chrono::minutes(1)), std::future_status::ready);
  });
  system_->await_all_actors_done();
}

}  // namespace
}  // namespace troupe::compat
