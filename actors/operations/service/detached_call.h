// Calls of a program's functions on threads for which nobody waits, such as those of tasks. The end
// of the program must not destroy the objects that such a call still uses.
#pragma once

#include <chrono>

namespace troupe::service {

// One object lives for as long as each such call. They are counted for the whole process.
class detached_call {
 public:
  detached_call();
  ~detached_call();
  detached_call(const detached_call&) = delete;
  detached_call& operator=(const detached_call&) = delete;

  // Waits for that, but no longer than `timeout`.
  static bool have_all_ended(std::chrono::milliseconds timeout);
  // If a call still runs when the program exits, the process ends with the program's exit code, and
  // destroys none of the static objects that exist now.
  static void guard_exit();
};

// Ends the process without destructors, since other threads still run.
[[noreturn]] void exit_now(int code);

}  // namespace troupe::service
