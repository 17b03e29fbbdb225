// What a leader learns from the server that spawns it.
#pragma once

#include <chrono>
#include <map>
#include <optional>

#include "actors/core/log_clock.h"
#include "actors/core/log_view.h"
#include "actors/protocol/context/node_context.h"

namespace troupe {

struct leader_options {
  context_ptr node;
  server_actor server;
  state_machine_actor machine;
  vote elected;
  std::map<node_id, uint64_t> voted;  // the voters that granted, with their data directories
  uint64_t incarnation = 0;           // of this node's data directory
  log_id started;                     // where this node's log ended at its start
  uint64_t cluster = 0;
  duration election{0};  // as in leadership::options
  uint64_t stream = 0;   // grows with each leadership of this process
  core::membership members;
  bool moved = false;  // some are at other addresses than the log says
  log_id membership_at;
  log_tail tail;
  core::log_clock clock;
  std::optional<std::chrono::seconds> time_offset;  // as this node has heard it last
  core::log_view log;
  std::map<node_id, peer_actor> peers;
  machine_state state;
  machine_news news;
  // Founding ids: the one in the log, the committed one, and one for a cluster that needs one.
  struct {
    core::founding_id in_log, committed, unused;
  } founding;
};

}  // namespace troupe
