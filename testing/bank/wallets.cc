// Entities for wallets_test.py. It uses only what the last release has, so that it builds there
// too. It reads the lines "get KEY", "pay KEY TO DELAY_MS", "quit KEY TO" and "flood KEY TO". A
// payment is one cent. A flood is 10,000 payments that take their target minutes, and are refunded
// if it refuses them.
#include <iostream>
#include <sstream>
#include <thread>

#include "actors/entities.h"

struct act {
  std::string verb, to = {};
  int64_t delay_ms = 0;
};
struct credit {};
struct slow_credit {};
struct wallet {
  using messages = troupe::types<act, credit, slow_credit>;
  using timers = troupe::types<act>;
  using responses = troupe::types<troupe::response<credit>>;
  static constexpr size_t shard_count = 4;
  int64_t cents = 0, open_calls = 0;

  int64_t on(const act& m, troupe::entity_effects<wallet>& fx) {
    if (m.verb == "get") return cents;
    if (m.verb == "flood") {
      for (int i = 0; i < 10'000; ++i) fx.call(m.to, slow_credit{});
      return cents -= 10'000;
    }
    if (m.delay_ms > 0) {
      fx.after(std::chrono::milliseconds(m.delay_ms), act{m.verb, m.to});
      return cents;
    }
    fx.call(m.to, credit{});
    ++open_calls;
    if (m.verb == "quit") fx.erase();
    return --cents;
  }
  void on(const credit& /*m*/) { ++cents; }
  void on(const slow_credit& /*m*/) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(20);
    while (std::chrono::steady_clock::now() < end) std::this_thread::yield();
    ++cents;
  }
  void on(const troupe::response<slow_credit>& r) {
    if (!r.result) ++cents;
  }
  void on(const troupe::response<credit>& /*r*/) {
    if (open_calls-- == 0) throw std::runtime_error("no call is open");
  }
};
auto inspect(auto& f, act& m) { return TROUPE_FIELDS(f, m.verb, m.to, m.delay_ms); }
auto inspect(auto& f, wallet& w) { return TROUPE_FIELDS(f, w.cents, w.open_calls); }
TROUPE_MESSAGE_TYPES(200, act, credit, slow_credit);

void read_lines(const troupe::entity_handle<wallet>& wallets) {
  const caf::scoped_actor self(wallets.home_system());
  for (std::string line, key; std::getline(std::cin, line);) {
    act m;
    std::istringstream(line) >> m.verb >> key >> m.to >> m.delay_ms;
    self->request(wallets, caf::infinite, key, m)
        .receive([](int64_t cents) { std::cout << cents << std::endl; },
                 [](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; });
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto started = troupe::value_or_exit(troupe::spawn_entities<wallet>(system));
  troupe::run_until_stopped(std::get<0>(started),
                            {.work = [&] { read_lines(std::get<1>(started)); }});
}
CAF_MAIN()
