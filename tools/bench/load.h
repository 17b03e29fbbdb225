// Closed-loop clients: each has one batch of writes outstanding and sends the next when all of them
// were applied. The clients are objects, not threads; their callbacks run where the answers arrive.
// With a rate the loop is open: one thread sends each batch when it is due.
#pragma once

#include <chrono>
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
  // Commands a second that are due, whether or not the nodes keep up: a latency counts from when
  // its batch was due. 0: each client sends its next batch when it has all answers to the last.
  double rate = 0;

  // With a rate: how long after the start the batch with this number is due.
  std::chrono::nanoseconds due_after(uint64_t round) const;
  // The latency of one batch in so many is kept, so that a long run takes no more memory.
  uint64_t sample_every() const;
};

struct measured {
  double seconds = 0;
  usage used;  // by all nodes, and by clients in their process
  uint64_t operations = 0;
  uint64_t failures = 0;
  // The latencies of a sample of the batches, sorted, in nanoseconds.
  std::vector<uint64_t> latencies;
  uint64_t lost_leaders = 0;

  double rate() const { return static_cast<double>(operations) / seconds; }
  uint64_t percentile(double p) const;
};

// Runs the work against the leaders, each of which gets an equal number of the clients.
measured run(std::vector<raft> leaders, const work& w);

}  // namespace troupe::bench
