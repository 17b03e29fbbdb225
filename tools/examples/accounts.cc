// Durable accounts, one entity each. It reads the lines "add ann 5", "pay ann bob 3" and "get bob".
//   accounts --troupe.id=1 --troupe.cluster=1=a:7101,2=b:7101,3=c:7101 --troupe.data-dir=DIR
#include <iostream>

#include <troupe/actors/entities.h>

struct add {
  int32_t cents = 0;
};
struct pay {
  std::string to;
  int32_t cents = 0;
};
struct balance {};
struct account {
  using messages = troupe::types<add, pay, balance>;
  int64_t cents = 0;

  int64_t on(const add& m) { return cents += m.cents; }
  int64_t on(const balance& /*m*/) const { return cents; }
  int64_t on(const pay& m, troupe::entity_effects<account>& fx) {
    if (m.cents < 0 || m.cents > cents) throw std::runtime_error("the account cannot pay that");
    fx.call(m.to, add{m.cents});
    return cents -= m.cents;
  }
};
auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.cents); }
auto inspect(auto& f, pay& m) { return TROUPE_FIELDS(f, m.to, m.cents); }
auto inspect(auto& f, balance& /*m*/) { return TROUPE_FIELDS(f); }
auto inspect(auto& f, account& a) { return TROUPE_FIELDS(f, a.cents); }
TROUPE_MESSAGE_TYPES(200, add, pay, balance);  // their type ids on CAF 1.x

void read_lines(const troupe::entity_handle<account>& accounts) {
  const caf::scoped_actor self(accounts.home_system());
  const auto print = [](int64_t cents) { std::cout << cents << std::endl; };
  const auto fail = [](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; };
  for (std::string word, key; std::cin >> word >> key;) {
    const auto ask = [&](auto m) {
      self->request(accounts, caf::infinite, key, m).receive(print, fail);
    };
    if (add m; word == "add" && std::cin >> m.cents) ask(m);
    if (pay m; word == "pay" && std::cin >> m.to >> m.cents) ask(m);
    if (word == "get") ask(balance{});
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, accounts] = troupe::value_or_exit(troupe::spawn_entities<account>(system));
  troupe::run_until_stopped(host, {.work = [&] { read_lines(accounts); }});  // or until SIGTERM
}
CAF_MAIN()
