// How a program tests its own entities in one function.
#include <gtest/gtest.h>
#include <troupe/actors/entities.h>

struct reserve {
  int64_t seats = 0;
};
struct expire {};
struct ticket {
  using messages = troupe::types<reserve>;
  using timers = troupe::types<expire>;
  int64_t seats = 0;
  uint64_t timer = 0;

  void on(const reserve& m, troupe::entity_effects<ticket>& fx) {
    fx.cancel(timer);
    timer = fx.after(std::chrono::milliseconds(300), expire{});
    if ((seats += m.seats) > 8) throw std::runtime_error("too many seats");
  }
  static void on(const expire& /*m*/, troupe::entity_effects<ticket>& fx) { fx.erase(); }
};
auto inspect(auto& f, reserve& m) { return TROUPE_FIELDS(f, m.seats); }
auto inspect(auto& f, ticket& t) { return TROUPE_FIELDS(f, t.seats, t.timer); }

struct book {
  std::string show;
  int64_t seats = 0;
};
struct report {};
// Reserves seats, and forgets that at the turn of the year.
struct order {
  using messages = troupe::types<book, report>;
  using timers = troupe::types<expire>;
  std::string state = "unknown";

  static void on(const book& m, troupe::entity_effects<order>& fx) {
    fx.call<ticket>(m.show, reserve{m.seats});
    fx.at(std::chrono::sys_days(std::chrono::year(2031) / 1 / 1), expire{});
  }
  void on(const troupe::response<reserve>& r) {
    state = r.result ? "booked" : "failed";
    if (r.is_handler_error()) state = "sold out";
  }
  static void on(const expire& /*m*/, troupe::entity_effects<order>& fx) { fx.erase(); }
  std::string on(const report& /*m*/, const troupe::entity_context& self) const {
    return self.key() + ": " + state;
  }
};
auto inspect(auto& f, book& m) { return TROUPE_FIELDS(f, m.show, m.seats); }
auto inspect(auto& f, order& o) { return TROUPE_FIELDS(f, o.state); }

TEST(tickets_test, an_order_learns_of_its_seats_and_ends_with_the_year) {
  troupe::entity_world<order, ticket> world(
      std::chrono::sys_days(std::chrono::year(2030) / 12 / 31));
  world.ask<order>("ann", book{"opera", 8});
  world.ask<order>("bob", book{"opera", 1});
  EXPECT_EQ(*world.ask<order>("bob", report{}), "bob: sold out");
  world.advance(std::chrono::hours(23));
  EXPECT_EQ(*world.ask<order>("ann", report{}), "ann: booked");
  world.advance(std::chrono::hours(1));
  EXPECT_EQ(*world.ask<order>("ann", report{}), "ann: unknown");
}
