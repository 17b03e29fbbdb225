// The life of a service before run_until_stopped, while a call that starts it blocks.
#pragma once

#include <string>

namespace troupe::service {

// While one of these objects lives, SIGTERM ends the process with code 0, and SIGHUP does nothing.
// Like a crash, that end loses no acknowledged write. A signal that the program handles, ignores or
// blocks is left to the program.
//
// The kernel drops signals that process 1 of a container has no handler for. So in that process
// SIGTERM and SIGINT go on to end it.
class startup {
 public:
  startup();
  ~startup();
  startup(const startup&) = delete;
  startup& operator=(const startup&) = delete;

  // The start waits for other machines, which may only be started when this one is done. So the
  // service manager is told that the process is ready, why it waits, and that it stays alive.
  // From then on it expects pings and may send SIGHUP, so both are taken care of until hand_over().
  static void report_waiting(const std::string& why);
  // For run_until_stopped, which has its own handlers and watchdog.
  static void hand_over();
};

}  // namespace troupe::service
