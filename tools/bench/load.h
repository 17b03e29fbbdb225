// Closed-loop clients: each has one batch of writes outstanding and sends the next when all of them
// were applied. The clients are objects, not threads; their callbacks run where the answers arrive.
#pragma once

#include <cstdint>
#include <vector>

#include "actors/raft.h"
#include "tools/bench/usage.h"

namespace troupe::bench {

struct work {
  uint64_t operations = 0;
  size_t clients = 1;
  size_t batch = 1;  // writes that a client has outstanding
  size_t value_bytes = 0;
};

struct measured {
  double seconds = 0;
  usage used;  // by all nodes, and by clients in their process
  uint64_t operations = 0;
  uint64_t failures = 0;
  // One latency for each client batch, sorted, in nanoseconds.
  std::vector<uint64_t> latencies;

  uint64_t percentile(double p) const;
};

// Runs the work against the leaders, each of which gets an equal number of the clients.
measured run(std::vector<raft> leaders, const work& w);

}  // namespace troupe::bench
