// Clients over real sockets: they speak Redis' protocol with any server that does.
#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"
#include "tools/bench/load.h"

namespace troupe::bench {

struct socket_work {
  work what;
  size_t read_every = 0;  // every so many commands of a round are GET instead of SET; 0: none
  uint64_t keys = 100'000;
};

// Fails when the server cannot be reached or ends a connection. Leaves `used` as it is.
absl::StatusOr<measured> run_over_sockets(const endpoint& server, const socket_work& w);

}  // namespace troupe::bench
