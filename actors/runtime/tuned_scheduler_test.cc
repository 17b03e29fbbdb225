// A test that fails here may hang until its timeout.
#include <atomic>
#include <chrono>
#include <future>
#include <latch>
#include <memory>
#include <optional>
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

namespace troupe::runtime {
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
      set("work-stealing.aggressive-poll-attempts", size_t{0});
      set("work-stealing.relaxed-sleep-duration", caf::timespan(hours(1)));
    }
  };

  config config_;
  std::optional<caf::actor_system> system_{config_};
};

// The clock waits for the distant message when each of the others is sent.
TEST_F(tuned_scheduler_test, a_delayed_message_arrives_before_a_later_one_and_not_early) {
  caf::scoped_actor self(*system_);
  self->delayed_send(self, hours(1), -1);
  for (int sent = 0; sent < 5; ++sent) {
    const auto due = self->clock().now() + milliseconds(5);
    self->scheduled_send(self, due, sent);
    self->receive([&](int got) { EXPECT_EQ(got, sent); });
    EXPECT_GE(self->clock().now(), due);
  }
}

TEST_F(tuned_scheduler_test, messages_for_one_moment_keep_their_order) {
  caf::scoped_actor self(*system_);
  const auto due = self->clock().now() + milliseconds(5);
  for (int sent = 0; sent < 5; ++sent) self->scheduled_send(self, due, sent);
  for (int sent = 0; sent < 5; ++sent) self->receive([&](int got) { EXPECT_EQ(got, sent); });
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

TEST_F(tuned_scheduler_test, the_system_exits_without_waiting_for_a_delayed_message) {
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

// With these settings no worker steals for an hour.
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
  system_->spawn([&](caf::event_based_actor* self) {
    for (const auto& actor : std::exchange(actors, {})) self->send(actor, 1);
    EXPECT_EQ(ran.get_future().wait_for(std::chrono::minutes(1)), std::future_status::ready);
  });
  system_->await_all_actors_done();
}

}  // namespace
}  // namespace troupe::runtime
