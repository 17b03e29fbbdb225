// Enters the keys that a client reads into the tracking table.
#pragma once

#include <string>

#include "tools/node/gateway/commands/translate.h"

namespace troupe::redis {

class read_tracker {
 public:
  // Call it after each command of a client that tracks, and before the node is asked.
  void on_command(words command, const request& r, client& who);

 private:
  void add_keys(words command);

  // As kv::arguments. Those of a transaction wait for its end: a change before it would remove them
  // from the table, and yet not invalidate what EXEC reads.
  std::string keys_;
};

}  // namespace troupe::redis
