// How a program tests its own entities in the simulation.
#include <gtest/gtest.h>
#include <troupe/actors/entities.h>
#include <troupe/testing/kit/kit.h>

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

TEST(tickets_test, all_replicas_stay_equal) {
  const troupe::machine_trial trial{
      .machine = troupe::machine_of_entities<ticket>,
      .command =
          [](auto& rng) {
            const auto key = std::to_string(rng() % 50);
            return troupe::entry_for_entity<ticket>(key, reserve{static_cast<int64_t>(rng() % 5)});
          },
  };
  EXPECT_EQ(troupe::simulate_machine(trial), absl::OkStatus());
}
