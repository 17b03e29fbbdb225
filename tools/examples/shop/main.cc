// The shop as a service. tools/docs/reference/shop.md shows how to use it.
#include <string>

#include "tools/examples/shop/first_release.h"
#include "tools/examples/shop/payments.h"
#include "tools/examples/shop/purchase.h"
#include "tools/examples/shop/read_model.h"

struct config : troupe::host_config {
  config() {
    opt_group(custom_options_, "global")
        .add(payment_url, "payment-url",
             "of the payment service; without it, payments are pretended")
        .add(database, "read-model", "the SQLite file that gets the orders")
        .add(follow, "follow",
             "start no host, and only keep the read model of the host at this address");
  }
  std::string payment_url, database, follow;
};

void start_read_model(const troupe::entity_handle<order>& orders, const std::string& file) try {
  orders.home_system().spawn<caf::detached>(follow_orders, orders,
                                            std::make_shared<read_model>(file));
} catch (const std::runtime_error& e) {
  troupe::exit_with_error(absl::InvalidArgumentError(file + ": " + e.what()));
}

void caf_main(caf::actor_system& system, const config& given) {
  using namespace troupe;
  if (!given.follow.empty()) {
    if (given.database.empty())
      exit_with_error(absl::InvalidArgumentError("--follow needs --read-model"));
    const auto orders = value_or_exit(connect_entities<order>(system, {given.follow}));
    start_read_model(orders, given.database);
    return run_until_stopped(orders);
  }
  const auto [host, carts, stocks, orders, purchases] =
      value_or_exit(spawn_entities<cart, stock, order, workflow<purchase>>(system));
  if (const auto served = serve_payments(host, given.payment_url); !served.ok())
    exit_with_error(served);
  if (!given.database.empty()) start_read_model(orders, given.database);
  run_until_stopped(host);
}
CAF_MAIN()
