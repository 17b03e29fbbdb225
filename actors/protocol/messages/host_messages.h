// What the replicas of a host (actors/group_host.h) and its own actors say to each other.
#pragma once

#include <functional>
#include <memory>

#include <caf/actor_addr.hpp>

#include "../../core/messages.h"
#include "../../core/sleep.h"
#include "../../runtime/compat/mail.h"

namespace troupe {

class observed;

struct replica_ref {
  group_id group;
  caf::actor_addr server;
  std::shared_ptr<const observed> board;
};

// From a leader to its host: at its start, when it falls asleep or wakes, and at its end.
struct leader_state {
  replica_ref of;
  leader_id leader;
  bool asleep = false;
  bool ended = false;
};
// From a server to its host. It is `asleep` whenever it relies on pulses. One that sleeps without a
// leader waits for permission to campaign.
struct follower_state {
  replica_ref of;
  leader_id leader;
  bool asleep = false;
};

// To a server, which passes it on to its leader, and that to its replicators.
struct wake_up {
  bool write = false;  // the disk may hang, and a write shows whether another node's is better
};
// From a host to a leader that has asked for a permit (context/admission_queue.h).
struct permit_granted {};
// From a leader to its replicators.
struct set_activity {
  core::activity to;
};

// To the journal. It calls `then` in its own thread when all that the logs of the host have written
// is durable, or drops it if it fails. An answer by way of the log store would wake another thread.
struct commit_journal {
  std::function<void(compat::context* where, instant now)> then;
};
// The same, but it uses the disk even if nothing was written, and `done` answers.
struct probe_journal {};
// `done` answers when the journal has none of the records that were written before.
struct wipe_journal {};

}  // namespace troupe
