// How a program tests calls, timers, rows, tasks and a workflow (tools/docs/guide/testing.md).
#include <gtest/gtest.h>
#include <troupe/actors/entities.h>
#include <troupe/actors/workflow.h>

using namespace std::chrono_literals;

struct book {
  std::string name;
};
struct leave {
  std::string name;
};
struct vacancies {};
struct guest {
  using key = std::string;
};
struct charge {
  std::string name;
};

struct hotel {
  using messages = troupe::types<book, leave, vacancies>;
  using timers = troupe::types<leave>;
  using rows = troupe::types<guest>;
  uint64_t rooms = 2, bookings = 0;

  uint64_t on(const book& m, troupe::entity_effects<hotel>& fx) {
    fx.rows<guest>().put(m.name, {});
    if (fx.rows<guest>().size() > rooms) throw std::runtime_error("no vacancies");
    fx.after(24h, leave{m.name});
    return ++bookings;
  }
  static void on(const leave& m, troupe::entity_effects<hotel>& fx) {
    fx.rows<guest>().erase(m.name);
  }
  uint64_t on(const vacancies& /*m*/, const troupe::entity_context& context) const {
    return rooms - context.rows<guest>().size();
  }
};

struct stay {
  using tasks = troupe::types<charge>;
  std::string name;

  uint64_t run(troupe::flow<stay>& w) const {
    const auto number = w.call<hotel>("book", "ritz", book{name}).get();
    w.on_undo().call<hotel>("leave", "ritz", leave{name});
    w.run("charge", charge{name}).get();
    return number;
  }
};
using stays = troupe::workflow<stay>;

auto inspect(auto& f, book& m) { return TROUPE_FIELDS(f, m.name); }
auto inspect(auto& f, leave& m) { return TROUPE_FIELDS(f, m.name); }
auto inspect(auto& f, charge& t) { return TROUPE_FIELDS(f, t.name); }
auto inspect(auto& f, hotel& h) { return TROUPE_FIELDS(f, h.rooms, h.bookings); }
auto inspect(auto& f, stay& s) { return TROUPE_FIELDS(f, s.name); }

TEST(hotel_test, a_guest_who_pays_has_a_room_for_a_day) {
  troupe::entity_world<hotel, stays> world;
  world.ask<stays>("ann-1", stay{"ann"});
  EXPECT_EQ(world.run_tasks<charge>([](const charge& t) { EXPECT_EQ(t.name, "ann"); }), 1U);
  EXPECT_EQ(*world.ask<stays>("ann-1", troupe::workflow_result{}), 1U);
  EXPECT_EQ(*world.ask<hotel>("ritz", vacancies{}), 1U);
  world.advance(24h);
  EXPECT_EQ(*world.ask<hotel>("ritz", vacancies{}), 2U);
}

TEST(hotel_test, a_failed_payment_frees_the_room) {
  troupe::entity_world<hotel, stays> world;
  world.ask<stays>("bob-1", stay{"bob"});
  world.run_tasks<charge>([](const charge& /*t*/) { throw std::runtime_error("declined"); });
  EXPECT_FALSE(world.ask<stays>("bob-1", troupe::workflow_result{}));
  EXPECT_EQ(*world.ask<hotel>("ritz", vacancies{}), 2U);
}
