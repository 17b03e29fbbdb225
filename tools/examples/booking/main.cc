// A host of shows and bookings.
#include "booking.h"

int main(int argc, char** argv) {
  return troupe::serve<show, troupe::workflow<booking>>(argc, argv, printer{});
}
