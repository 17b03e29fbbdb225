// Tells the service manager that started this process how it is, as systemd wants to hear it
// (sd_notify(3)). Without one, nothing here does anything.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "actors/operations/service/periodic.h"

namespace troupe::service {

bool has_service_manager();

// "READY=1" or "STOPPING=1". From any thread.
void tell_service_manager(const std::string& state);

// Tells it again and again that the process is alive, as often as it asked for ($WATCHDOG_USEC). It
// restarts a process that it hears nothing of.
class watchdog {
 public:
  // Whether the node answers within this time. Called from a thread of the watchdog.
  using check = std::function<bool(std::chrono::microseconds)>;

  explicit watchdog(check alive);

 private:
  std::optional<periodic> reports_;
};

}  // namespace troupe::service
