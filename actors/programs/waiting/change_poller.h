// Asks the leader of a group what has changed, since the followers of a busy host learn of a commit
// late. Each poll waits there for the next change. Positions are log indexes, so any other replica
// can go on from them.
//
// Part of the read_watcher actor.
#pragma once

#include <functional>

#include "actors/programs/sessions/server_rotation.h"
#include "actors/programs/waiting/poll_budget.h"
#include "actors/programs/waiting/watched_reads.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/deadlines.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

class change_poller {
 public:
  struct owner {
    caf::event_based_actor* self;
    watched_reads& reads;
    poll_budget& budget;
    std::function<void()> advance;  // called after each poll
    duration timeout;               // of a poll
    size_t groups;
  };

  change_poller(owner of, server_rotation servers)
      : owner_(std::move(of)), servers_(std::move(servers)) {}

  // Does nothing while a poll or a pause is under way.
  void poll();
  // Returns whether a pause has ended.
  bool on_tick(const tick& t);

 private:
  duration on_changes(const outcome& o, instant now);
  duration on_failure(duration waited);

  const owner owner_;
  server_rotation servers_;
  log_index position_;
  bool is_polling_ = false;
  int failures_ = 0;  // in a row
  alarm pause_;
  deadlines attempts_;
};

}  // namespace troupe
