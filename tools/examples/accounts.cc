// Durable accounts, one entity each. It reads the lines "add ann 5", "pay ann bob 3" and "get bob".
#include <iostream>
#include <sstream>

#include <troupe/actors/entity.h>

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
  using public_messages = messages;  // for --troupe.api-address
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
auto inspect(auto& f, account& a) { return TROUPE_FIELDS(f, a.cents); }
TROUPE_MESSAGE_TYPES(200, add, pay, balance);  // their type ids on CAF 1.x

void read_lines(const troupe::entity_handle<account>& to) {
  const caf::scoped_actor self(to.home_system());
  const auto print = [](int64_t cents) { std::cout << cents << std::endl; };
  const auto fail = [](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; };
  for (std::string line, verb, key; std::getline(std::cin, line);) {
    const auto ask = [&](auto m) { self->request(to, caf::infinite, key, m).receive(print, fail); };
    std::istringstream in(line);
    if (in >> verb >> key && verb == "get") ask(balance{});
    if (add m; verb == "add" && in >> m.cents) ask(m);
    if (pay m; verb == "pay" && in >> m.to >> m.cents) ask(m);
    if (!in || (verb != "get" && verb != "add" && verb != "pay")) std::cerr << "invalid line\n";
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, accounts] = troupe::value_or_exit(troupe::spawn_entities<account>(system));
  troupe::run_until_stopped(host, {.console = [&] { read_lines(accounts); }});
}
CAF_MAIN()
