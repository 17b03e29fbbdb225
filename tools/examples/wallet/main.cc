// The program of the tutorial: one host of the wallets.
#include <iomanip>
#include <iostream>
#include <syncstream>

#include <troupe/actors/tasks.h>

#include "wallet.h"

TROUPE_MESSAGE_TYPES(200, deposit, pay, balance);  // their type ids on CAF 1.x

// A real one would send a mail. It may block, and if it throws, it is called again.
void print_receipt(const send_receipt& t) {
  std::osyncstream(std::cout) << std::quoted(t.payer) << " has paid " << t.cents << std::endl;
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, wallets] = troupe::value_or_exit(troupe::spawn_entities<wallet>(system));
  const auto served = troupe::serve_tasks<send_receipt>(host, print_receipt);
  if (!served.ok()) troupe::exit_with_error(served);
  troupe::run_until_stopped(host);
}
CAF_MAIN()
