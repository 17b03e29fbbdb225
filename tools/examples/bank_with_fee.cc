// The next release of bank.cc: from machine version 1 on, a deposit costs a cent, and the line
// "ann -1" closes the account. Its nodes replace those of bank.cc one by one, under load.
#include <iostream>
#include <map>

#include <troupe/actors/replicated.h>

struct deposit {
  std::string name;
  int64_t cents = 0;
};
struct balance_of {
  std::string name;
};
struct close_account {
  static constexpr int since_version = 1;  // before that, every node refuses it
  std::string name;
};
struct bank {
  static constexpr troupe::version_range versions{0, 1};
  using messages = troupe::types<deposit, balance_of, close_account>;
  std::map<std::string, int64_t> cents;

  int64_t on(const deposit& d, troupe::effects<bank>& fx) {
    const int64_t fee = fx.version() >= 1 ? 1 : 0;
    return cents[d.name] += d.cents - fee;
  }
  int64_t on(const close_account& c) { return static_cast<int64_t>(cents.erase(c.name)); }
  int64_t on(const balance_of& b) const { return cents.count(b.name) ? cents.at(b.name) : 0; }
};
auto inspect(auto& f, deposit& d) { return TROUPE_FIELDS(f, d.name, d.cents); }
auto inspect(auto& f, balance_of& b) { return TROUPE_FIELDS(f, b.name); }
auto inspect(auto& f, close_account& c) { return TROUPE_FIELDS(f, c.name); }
auto inspect(auto& f, bank& b) { return TROUPE_FIELDS(f, b.cents); }
TROUPE_MESSAGE_TYPES(200, deposit, balance_of, close_account);

void read_lines(const troupe::replicated<bank>& teller) {
  const caf::scoped_actor self(teller.home_system());
  const auto print = [](int64_t balance) { std::cout << balance << std::endl; };
  const auto fail = [&](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; };
  for (deposit d; std::cin >> d.name >> d.cents;) {
    const auto ask = [&](auto m) { self->request(teller, caf::infinite, m).receive(print, fail); };
    if (d.cents > 0)
      ask(d);
    else if (d.cents == 0)
      ask(balance_of{d.name});
    else
      ask(close_account{d.name});
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto teller = troupe::value_or_exit(troupe::spawn_replicated<bank>(system));
  troupe::run_until_stopped(teller, {.console = [&] { read_lines(teller); }});
}
CAF_MAIN()
