// How a program tests its own replicated actor in the simulation.
#include <gtest/gtest.h>
#include <troupe/actors/replicated.h>
#include <troupe/testing/kit/kit.h>

struct add {
  int64_t amount = 0;
};
struct counter {
  using messages = troupe::types<add>;
  std::unordered_map<int64_t, int64_t> times;

  int64_t on(const add& m) { return ++times[m.amount]; }
};
auto inspect(auto& f, add& m) { return f(m.amount); }
auto inspect(auto& f, counter& c) { return f(c.times); }

TEST(counter_test, all_replicas_stay_equal) {
  const troupe::machine_trial trial{
      .machine = troupe::machine_of<counter>,
      .command = [](auto& rng) { return troupe::entry_of(add{static_cast<int64_t>(rng() % 100)}); },
  };
  EXPECT_EQ(troupe::simulate_machine(trial), absl::OkStatus());
}
