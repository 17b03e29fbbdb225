// A host of accounts and subscriptions.
#include "subscriptions.h"

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, accounts, subscriptions] =
      troupe::value_or_exit(troupe::spawn_entities<account, subscription>(system));
  troupe::run_until_stopped(host);
}
CAF_MAIN()
