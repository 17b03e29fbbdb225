#include <chrono>
#include <future>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <gtest/gtest.h>

// As a program gets the repair.
#include "actors/node.h"

namespace troupe::compat {
namespace {

#if !defined(_GLIBCXX_ASSERTIONS) && !defined(__clang__)
#error "Without the assertions of libstdc++, this test cannot fail"
#endif

TEST(spawn_without_arguments, runs_each_form_of_function_under_the_assertions_of_libstdcxx) {
  constexpr auto deadline = std::chrono::minutes(1);
  std::promise<void> plain;
  std::promise<caf::actor_id> with_self;
  caf::actor_system_config config;
  caf::actor_system system(config);
  const caf::scoped_actor self(system);

  const auto doubles = [] { return caf::behavior{[](int n) { return 2 * n; }}; };
  for (const caf::actor& actor :
       {system.spawn(doubles), system.spawn([=](caf::event_based_actor*) { return doubles(); })}) {
    int answer = 0;
    self->request(actor, deadline, 21).receive([&](int n) { answer = n; }, [](caf::error&) {});
    EXPECT_EQ(answer, 42);
  }

  system.spawn([&] { plain.set_value(); });
  EXPECT_EQ(plain.get_future().wait_for(deadline), std::future_status::ready);
  const auto actor = system.spawn([&](caf::event_based_actor* a) { with_self.set_value(a->id()); });
  EXPECT_EQ(with_self.get_future().get(), actor.id());
}

}  // namespace
}  // namespace troupe::compat
