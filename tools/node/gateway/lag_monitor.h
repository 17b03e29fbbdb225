// Compares this node's machine with the leader's, while clients depend on it: those that cache
// keys, subscribe or are blocked.
//
// Belongs to the gateway, which passes on its timer.
#pragma once

#include <functional>
#include <utility>

#include "actors/protocol/messages/interfaces.h"
#include "caf/io/broker.hpp"
#include "tools/node/gateway/lag_meter.h"

namespace troupe::tools {

using lag_atom = caf::idle_atom;  // for the owner of lag_monitor: call poll() or stop()

class lag_monitor {
 public:
  struct options {
    server_actor server;
    duration failover_time;  // to have no leader for less is no reason for `on_stalled`
    duration heartbeat_interval;
    // Each is called once a second while its condition lasts.
    std::function<void()> on_stale;    // writes may be missing here
    std::function<void()> on_stalled;  // clients should go to another node
  };

  lag_monitor(caf::io::broker* self, options o) : self_(self), options_(std::move(o)) {}

  // Does nothing while it runs.
  void start() {
    if (!std::exchange(running_, true)) poll();
  }
  void poll();
  void stop() {
    running_ = false;
    meter_ = {};
  }
  bool may_be_stale() const { return meter_.may_be_stale(); }

 private:
  void ask(node_id member, void (lag_monitor::*then)(const status&));
  void on_own_status(const status& own);
  void on_leader_status(const status& leader);

  caf::io::broker* self_;
  const options options_;
  lag_meter meter_;
  bool running_ = false;
  int64_t stale_ticks_ = 0;  // in a row
};

}  // namespace troupe::tools
