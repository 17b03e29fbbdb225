// The life of a service, whatever it runs: a node, a host, a client's handle, or the Redis node.
#pragma once

#include <functional>
#include <string>

#include "actors/operations/service/service_manager.h"
#include "actors/operations/service/stop_signals.h"
#include "actors/service.h"
#include "caf/actor.hpp"
#include "proto/ids.h"

namespace troupe::service {

// A disk that hangs must not keep the process for ever.
inline constexpr std::chrono::seconds shutdown_timeout(60);

// Allows as many connections as the system does.
void raise_descriptor_limit();

// Whether the node answers within this time.
bool node_answers(raft node, std::chrono::nanoseconds timeout);

// Returns when the service is to stop, and has told the service manager so. Until then it reloads
// on SIGHUP, and reports to the watchdog.
void await_stop(stop_signals& signals, watchdog::check answers,
                const std::function<void()>& on_reload);

struct subject {
  caf::actor root;  // the service ends with it
  watchdog::check answers;
  std::function<std::string()> failure;   // empty: it has not failed
  std::function<bool()> shut_down;        // false: not in time
  duration stop_delay = {};               // as in node_config
  std::function<void()> await_turn = {};  // after that delay, blocks until it may stop
};
// As run_until_stopped.
void run(const subject& what, const service_hooks& hooks);

}  // namespace troupe::service
