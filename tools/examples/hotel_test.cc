// The guide's test of entities, rows, timers, tasks and a workflow (tools/docs/guide/testing.md).
// clang-format off
#include <gtest/gtest.h>
#include <troupe/actors/entities.h>
#include <troupe/actors/reflect.h>
#include <troupe/actors/workflow.h>

struct guest {
  using key = std::string;
};
struct hotel {
  using rows = troupe::types<guest>;
  using effects = troupe::entity_effects<hotel>;
  uint64_t rooms = 2, bookings = 0;

  uint64_t book(std::string name, effects& fx) {
    fx.rows<guest>().put(name, {});
    if (fx.rows<guest>().size() > rooms) throw std::runtime_error("no vacancies");
    fx.after(std::chrono::days(1)).leave(name);
    return ++bookings;
  }
  [[=troupe::timer_handler]] void leave(std::string name, effects& fx) { fx.rows<guest>().erase(name); }
  uint64_t vacancies(const troupe::entity_context& c) const { return rooms - c.rows<guest>().size(); }
};

struct bank {
  void charge(std::string name) const { if (name == "bob") throw std::runtime_error("declined"); }
};
struct stay {
  using workers = troupe::types<bank>;
  std::string name;

  uint64_t run(troupe::flow<stay>& w) const {
    const auto number = w.call<hotel>("ritz").book(name).get();
    w.on_undo().call<hotel>("ritz").leave(name);
    w.run<bank>().charge(name).get();
    return number;
  }
};
using stays = troupe::workflow<stay>;

TEST(hotel_test, a_guest_has_a_room_for_a_day_unless_the_payment_fails) {
  troupe::entity_world<hotel, stays> world;
  for (const auto* name : {"ann", "bob"}) ASSERT_TRUE(world.ask<stays>(name).start({name}));
  EXPECT_EQ(world.run_tasks(bank{}), 2U);
  EXPECT_EQ(world.ask<stays>("ann").result(), 1U);
  EXPECT_EQ(world.ask<stays>("bob").result().error().text, "the step 'charge' has failed: declined");
  EXPECT_EQ(world.ask<hotel>("ritz").vacancies(), 1U);
  world.advance(std::chrono::days(1));
  EXPECT_EQ(world.ask<hotel>("ritz").vacancies(), 2U);
}
