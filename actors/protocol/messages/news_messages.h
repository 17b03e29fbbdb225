// Facts that seldom change. The actor that owns one sends it to those that decide by it, at each
// change. Facts that change with each batch are in context/shared_facts.h instead.
#pragma once

#include "../../../proto/ids.h"
#include "../../../proto/machine_entries.h"
#include "../../core/space_policy.h"

namespace troupe {

// To the log store or the snapshot sink: the sender wants its news, now and at each change.
struct watch_news {};

// From the log store. It is repeated with each new reading while the disk is full.
struct disk_news {
  core::disk_space space;
};

// From the snapshot sink, which may be too busy to answer a request when the disk is full.
struct snapshot_news {
  log_index end;  // of the newest snapshot; 0 if there is none, or it is corrupt or has diverged
};

// From the state machine to the server, which passes it on to the leader.
struct machine_news {
  machine_version version;
  instant checked;            // when the machine last applied a request for a digest, or started
  log_index unreadable = {};  // as wrapper_hooks::unreadable_up_to

  bool operator==(const machine_news&) const = default;
};

// From the server to the state machine.
struct server_news {
  bool follows = false;  // another node leads
  bool has_other_members = false;
  bool uses_reserve = false;  // the disk is full, and the log has a reserve left

  bool operator==(const server_news&) const = default;
};

// From the server to the leader and the state machine.
struct purge_news {
  log_index purged;  // where the last purge ended
};

}  // namespace troupe
