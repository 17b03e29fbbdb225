// A durable, replicated bank. The line "ann 5" deposits 5 cents, and "ann 0" asks for the balance.
//   bank --troupe.id=1 --troupe.cluster=1=a:7101,2=b:7101,3=c:7101 --troupe.data-dir=DIR
#include <iostream>

#include <troupe/actors/replicated_actor.h>

struct deposit {
  std::string name;
  int64_t cents = 0;
};
struct balance_of {
  std::string name;
};
struct bank {
  using messages = troupe::types<deposit, balance_of>;
  std::map<std::string, int64_t> cents;
  int64_t on(const deposit& d) { return cents[d.name] += d.cents; }
  int64_t on(const balance_of& b) const { return cents.count(b.name) ? cents.at(b.name) : 0; }
};
auto inspect(auto& f, deposit& d) { return TROUPE_FIELDS(f, d.name, d.cents); }
auto inspect(auto& f, balance_of& b) { return TROUPE_FIELDS(f, b.name); }
auto inspect(auto& f, bank& b) { return TROUPE_FIELDS(f, b.cents); }
TROUPE_MESSAGE_TYPES(200, deposit, balance_of);  // their type ids on CAF 1.x

void read_lines(const troupe::replicated<bank>& teller) {
  const caf::scoped_actor self(teller.home_system());
  const auto print = [](int64_t balance) { std::cout << balance << std::endl; };
  const auto fail = [&](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; };
  for (deposit d; std::cin >> d.name >> d.cents;) {
    const auto ask = [&](auto m) { self->request(teller, caf::infinite, m).receive(print, fail); };
    if (d.cents != 0) ask(d);
    if (d.cents == 0) ask(balance_of{d.name});
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto teller = troupe::value_or_exit(troupe::spawn_replicated<bank>(system));
  troupe::run_until_stopped(teller, {.console = [&] { read_lines(teller); }});  // or until SIGTERM
}
CAF_MAIN()
