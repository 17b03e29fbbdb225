// A host of shows and bookings.
#include "booking.h"

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, shows, bookings] =
      troupe::value_or_exit(troupe::spawn_entities<show, troupe::workflow<booking>>(system));
  const auto served = troupe::serve_tasks<print_tickets>(
      host, [](const print_tickets& t) { return std::to_string(t.seats) + " tickets"; });
  if (!served.ok()) troupe::exit_with_error(served);
  troupe::run_until_stopped(host);
}
CAF_MAIN()
