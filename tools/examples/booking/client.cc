// A process without a host: it starts a booking, confirms it, and waits for the result.
#include <print>

#include "booking.h"

int main(int argc, char** argv) {
  const std::string address = argc > 1 ? argv[1] : "127.0.0.1:7201";
  const troupe::entity_client<troupe::workflow<booking>> bookings({address});
  bookings["bob-1"].start({.title = "opera", .seats = 3}).get().value();
  bookings["bob-1"].confirm().get().value();
  std::println("{}", bookings.with_wait(std::chrono::seconds(20))["bob-1"].result().get().value());
}
