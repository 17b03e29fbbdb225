// Runs seeds of the simulation by hand.
//
//   simulate --seeds=1000 --first=1 --nodes=3     many; --nodes=0 (the default): the seed chooses
//   simulate --seed=42 --verbose                  one, with everything that happens
//   --machines_on_disk                            machines keep their state over restarts
//   --hosts                                       hosts of several groups in place of plain nodes
//   --managed                                     such hosts that manage themselves
//   --entities                                    with several releases of entities
//   --wallets                                     with the tutorial's wallets, which refuse
//   payments
//   --backlogs                                    with entities whose handlers take time
//   --workflows                                   with workflows, and callers that wait
//   --sagas                                       with random workflows
//   --redis                                       with Redis clients
//   --bank                                        with a replicated actor and its callers
//   --releases                                    with several releases of such an actor
//   --edits                                       with a release that changes a rule unversioned
#include <cstdio>
#include <cstring>
#include <map>
#include <string>

#include "proto/trace.h"
#include "testing/bank/backlogs.h"
#include "testing/bank/customers.h"
#include "testing/bank/edits.h"
#include "testing/bank/lock_users.h"
#include "testing/bank/orders.h"
#include "testing/bank/payments.h"
#include "testing/bank/releases.h"
#include "testing/bank/sagas.h"
#include "testing/bank/transfers.h"
#include "testing/bank/wallet_payments.h"
#include "testing/redis/visitors.h"
#include "testing/simulator/runner.h"

namespace {

bool number(const char* arg, const char* name, uint64_t& to) {
  const size_t length = std::strlen(name);
  if (std::strncmp(arg, name, length) != 0) return false;
  to = std::stoull(arg + length);
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, troupe::sim::invitation> guests{
      {"--redis", troupe::sim::redis_clients},       {"--bank", troupe::sim::bank_customers},
      {"--transfers", troupe::sim::bank_transfers},  {"--entities", troupe::sim::entity_payments},
      {"--locks", troupe::sim::lock_users},          {"--releases", troupe::sim::program_releases},
      {"--edits", troupe::sim::edited_releases},     {"--backlogs", troupe::sim::entity_backlogs},
      {"--workflows", troupe::sim::workflow_orders}, {"--wallets", troupe::sim::wallet_payments},
      {"--sagas", troupe::sim::random_sagas}};
  troupe::sim::runner_options o;
  o.stop_at_failure = false;
  for (int i = 1; i < argc; ++i) {
    if (number(argv[i], "--seeds=", o.seeds) || number(argv[i], "--first=", o.first) ||
        number(argv[i], "--nodes=", o.each.nodes))
      continue;
    if (number(argv[i], "--seed=", o.first)) {
      o.seeds = 1;
    } else if (std::strcmp(argv[i], "--machines_on_disk") == 0) {
      o.each.machines_on_disk = true;
    } else if (std::strcmp(argv[i], "--hosts") == 0) {
      o.each.hosts = true;
    } else if (std::strcmp(argv[i], "--managed") == 0) {
      o.each.managed = true;
    } else if (guests.contains(argv[i])) {
      o.each.guests = guests.at(argv[i]);
      o.guests_flag = argv[i];
    } else if (std::strcmp(argv[i], "--verbose") == 0) {
      o.verbose = true;
    } else {
      std::fprintf(
          stderr,
          "usage: %s [--seeds=N] [--first=N] [--seed=N] [--nodes=0|3|5] "
          "[--hosts | --managed] [--machines_on_disk | --redis | --bank | --transfers | --locks | "
          "--entities | --backlogs | --workflows | --sagas | --releases | --edits] "
          "[--verbose]\n",
          argv[0]);
      return 2;
    }
  }
  if (o.verbose)
    troupe::trace::verbosity =
        static_cast<int>(o.seeds == 1 ? troupe::trace::level::trace : troupe::trace::level::error);
  const auto s = troupe::sim::run_seeds(o);
  std::printf("%s\n", troupe::sim::to_string(s).c_str());
  return s.failed.empty() ? 0 : 1;
}
