// A process without a host: it credits an account, and waits until that has less than 100 cents.
#include <iostream>

#include <troupe/actors/waiting.h>

#include "subscriptions.h"

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto accounts =
      troupe::value_or_exit(troupe::connect_entities<account>(system, {"127.0.0.1:7201"}));
  const caf::scoped_actor self(system);
  const std::string key = "ann";
  const auto print = [](int64_t cents) { std::cout << cents << '\n'; };
  const auto fail = [](const caf::error& e) { std::cerr << troupe::to_text(e) << '\n'; };
  self->request(accounts, caf::infinite, key, credit{100}).receive(print, fail);

  const auto until_low = troupe::with_wait(accounts, std::chrono::seconds(30),
                                           [](int64_t cents) { return cents < 100; });
  self->request(until_low, caf::infinite, key, view{}).receive(print, fail);
}
CAF_MAIN()
