// What members tell each other about the work of their state machines.
#pragma once

#include <cstdint>

#include "../../proto/ids.h"

namespace troupe::core {

// The sum of the checksums of all results up to the end of a batch. The difference between two
// marks of one series is the checksum of the entries between them.
struct result_mark {
  log_index at;
  uint64_t batch = 0;  // the batch's checksum, which identifies the log
  uint64_t sum = 0;
  uint32_t series = 0;  // a new one begins where the node got a state without applying the log
  uint32_t seal = 0;    // over the other fields, since a crash may leave half a mark
};

// A read or an entity's message that may harm any node that runs it.
struct suspect {
  // The numbers are part of the wire format.
  enum class state : uint8_t {
    returned = 0,           // its handler has ended after all
    slow = 1,               // its handler still runs
    interrupted = 2,        // its handler ran when the process ended, perhaps by chance
    harmful = 3,            // its handler hangs, or has crashed
    interrupted_twice = 4,  // as `interrupted`, at two ends of that node's process in a row
  };

  node_id at;
  uint64_t fingerprint = 0;  // a hash of its bytes, or of the id of a call or response
  request_id request;        // of a read
  state is = state::returned;
  bool has_succeeded = false;  // equal work has returned at that node
  // Of a harmful one: the type of its message, if that is known, and whether it ends the process.
  uint32_t type = 0;
  bool has_crashed = false;
};

}  // namespace troupe::core
