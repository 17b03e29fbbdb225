// The usual start of a host of groups: durable, and over TCP.
#include "actors/group_host.h"
#include "actors/start/program_check.h"
#include "storage/try.h"

namespace troupe {

absl::StatusOr<group_host> start_group_host(caf::actor_system& system,
                                            const member_options& options,
                                            std::vector<group_kind> kinds) {
  if (!options.check_against.empty()) exit_with(check_host_program(system, options, kinds));
  TROUPE_TRY(check_prepared(system, options.network, options.tls));
  if (!options.join.empty())
    return absl::InvalidArgumentError("join: a new host gets cluster and address instead");
  TROUPE_TRY_LET(auto place, place_of(options));
  group_host_options o{options.node};
  o.id = node_id(options.id);
  o.address = place.address;
  o.cluster = std::move(place.cluster);
  o.kinds = std::move(kinds);
  o.budgets = options.budgets;
  o.request_timeout = options.request_timeout;
  TROUPE_TRY_LET(const auto how, own_security(options.tls, o.address));
  TROUPE_TRY_LET(o.storage, storage::open_groups_on_disk({.dir = options.data_dir, .host = o.id}));
  o.resolve = remote_resolver(system, o.timing, o.id, how, options.network);
  TROUPE_TRY_LET(auto host, start_group_host(system, std::move(o)));
  const auto port = publish(host, place.listen, how, options.network);
  if (port.ok()) return host;
  host.shutdown(std::chrono::seconds(10));
  return port.status();
}

}  // namespace troupe
