// What the option `join` does for a host that runs.
#pragma once

#include "actors/group_host.h"

namespace troupe {

// Starts a thread that asks the hosts of `options.join` again and again. It finds the cluster when
// all addresses that the host knows are outdated, keeps the host unready beside another cluster
// (rivalry.h), and carries out `undrain_on_start`. `founded_at` is as in proto::Standing.
absl::Status watch_join(const group_host& host, const member_options& options, const security& how,
                        uint64_t founded_at);

}  // namespace troupe
