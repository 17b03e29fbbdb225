// Facts that seldom change. The actor that owns one sends it to those that decide by it, at each
// change. Facts that change with each batch are in context/shared_facts.h instead.
#pragma once

#include <memory>
#include <string>

#include "../../../proto/ids.h"
#include "../../../proto/machine_entries.h"
#include "../../../storage/snapshots/erasure_note.h"
#include "../../core/machine_reports.h"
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
  storage::erasure_note erasure = {};
};

// From the state machine to the server, which passes it on to the leader.
struct machine_news {
  machine_version version;
  instant checked;            // when the machine last applied a request for a digest, or started
  log_index unreadable = {};  // as wrapper_hooks::unreadable_up_to
  // The machine has applied the entries between these itself, and the last one had results. They
  // change at most once in node_share::comparison_interval().
  log_index results_after = {}, results_up_to = {};

  bool operator==(const machine_news&) const = default;
};

// From the activity_watch of a machine to its server, and from each other server to its machine.
struct handler_news {
  core::suspect request;
  std::string hang = {};            // for people; empty: the machine does not hang
  std::shared_ptr<void> hold = {};  // after a crash, the process ends with it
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
