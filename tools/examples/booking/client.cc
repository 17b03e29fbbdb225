// A process without a host: it starts a booking, confirms it, and waits for the result.
#include <iostream>

#include "booking.h"

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto bookings = troupe::value_or_exit(
      troupe::connect_entities<troupe::workflow<booking>>(system, {"127.0.0.1:7201"}));
  const caf::scoped_actor self(system);
  const std::string key = "bob-1";
  const auto fail = [](const caf::error& e) { std::cerr << troupe::to_text(e) << '\n'; };
  self->request(bookings, caf::infinite, key, booking{"opera", 3}).receive([] {}, fail);
  self->request(bookings, caf::infinite, key, confirm{}).receive([] {}, fail);
  const auto until_done = troupe::with_wait(bookings, std::chrono::seconds(20));
  self->request(until_done, caf::infinite, key, troupe::workflow_result{})
      .receive([](const std::string& tickets) { std::cout << tickets << '\n'; }, fail);
}
CAF_MAIN()
