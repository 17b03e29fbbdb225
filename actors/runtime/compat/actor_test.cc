#include "actors/runtime/compat/actor.h"

#include <chrono>
#include <future>
#include <memory>
#include <vector>

#include <gtest/gtest.h>

#include "actors/node.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/system_config.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/scoped_actor.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"

namespace troupe {
namespace {

using std::chrono::milliseconds;

struct idler {
  static constexpr const char* actor_name = "idler";
  using handle = caf::typed_actor<caf::reacts_to<tick>>;
  struct options {};

  idler(handle::pointer /*self*/, options /*o*/) {}
  static handle::behavior_type behavior() {
    return {[](const tick&) {}};
  }
};

template <class Base>
caf::behavior idle(Base* /*self*/) {
  return {[](const tick&) {}};
}

class droppable_test : public testing::Test {
 protected:
  explicit droppable_test(bool tuned = false) : system_(configured(tuned)) {}

  caf::actor_system_config& configured(bool tuned) {
    prepare(config_);
    if (tuned) tune(config_);
    return config_;
  }

  // A delayed message holds the only handles, so the thread of the clock drops them all at once.
  // They are more than the clock's queue takes.
  template <class Spawn>
  void expect_exits_on_the_clock(Spawn spawn) {
    const caf::scoped_actor self(system_);
    const auto gone = system_.spawn([] {});
    self->wait_for(gone);
    std::vector<caf::actor> actors;
    std::vector<std::future<caf::error>> exits;
    for (size_t i = 0; i < 200; ++i) {
      const auto& a = actors.emplace_back(caf::actor_cast<caf::actor>(spawn()));
      const auto exited = std::make_shared<std::promise<caf::error>>();
      exits.push_back(exited->get_future());
      a->attach_functor([exited](const caf::error& reason) { exited->set_value(reason); });
    }
    self->delayed_send(gone, milliseconds(200), std::move(actors));
    for (auto& e : exits) {
      // A system whose clock hangs could not be destroyed.
      TROUPE_CHECK(e.wait_for(std::chrono::minutes(1)) == std::future_status::ready,
                   "the clock goes on");
      EXPECT_EQ(e.get(), caf::exit_reason::unreachable);
    }
  }

  caf::actor_system_config config_;
  caf::actor_system system_;
};

TEST_F(droppable_test, the_clock_may_drop_the_last_handles_of_actors) {
  expect_exits_on_the_clock([this] { return system_.spawn(idle<compat::event_actor>); });
  expect_exits_on_the_clock([this] { return system_.spawn(as_actor<idler>, idler::options{}); });
}

// The front of a replicated actor is one of these, and each `connect` makes a new one.
TEST_F(droppable_test, the_clock_may_drop_the_last_handles_of_actors_that_answer_after_their_exit) {
  using base = answering<caf::event_based_actor, raft_errc::shutting_down>;
  expect_exits_on_the_clock([this] { return system_.spawn(idle<base>); });
}

// The system waits for their threads when it ends.
TEST_F(droppable_test, the_clock_may_drop_the_last_handles_of_detached_actors) {
  expect_exits_on_the_clock(
      [this] { return system_.spawn<caf::detached>(idle<compat::event_actor>); });
}

class tuned_clock_test : public droppable_test {
 protected:
  tuned_clock_test() : droppable_test(/*tuned=*/true) {}
};

// Another thread than CAF's has the delayed messages (runtime/message_clock.h).
TEST_F(tuned_clock_test, the_clock_may_drop_the_last_handles_of_any_actors) {
  expect_exits_on_the_clock([this] { return system_.spawn(idle<caf::event_based_actor>); });
  expect_exits_on_the_clock([this] { return system_.spawn(idle<compat::event_actor>); });
}

}  // namespace
}  // namespace troupe
