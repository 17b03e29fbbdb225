// The messages with which a program follows the committed commands of its node; part of messages.h.
#pragma once

#include <string>
#include <vector>

#include "../../../proto/ids.h"
#include "errors.h"

namespace troupe {

// Asks the server for the commands from the index `from` on. It answers as soon as its machine has
// applied that entry, or without any after `timeout`.
struct read_entries {
  log_index from;
  duration timeout = std::chrono::seconds(10);
  byte_count most = MiB(1);  // of commands, up to 16 MiB; at least one is given
};

struct logged_command {
  log_id id;
  log_time time;  // as in machine::set_time
  std::string command;
};

struct entry_slice {
  // `purged`: the log no longer has `from`. `busy`: too many ask, or the machine cannot be used
  // now.
  raft_errc code = raft_errc::none;
  // In order, and the same on every node. Entries that are no commands leave gaps in the indexes.
  // A replicated actor may handle several messages at one index.
  std::vector<logged_command> commands;
  log_index next;  // where to go on; with `purged`, the first entry that there still is
};

}  // namespace troupe
