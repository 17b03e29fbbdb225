// A thread that crashes in a machine waits for a moment before the process ends, so that its node
// can warn the other members of the request. So does any other thread while tasks run.
#pragma once

#include <memory>

namespace troupe {

class machine_activity;

// Installs a handler for SIGSEGV, SIGBUS, SIGFPE, SIGILL and SIGABRT, once in a process. It passes
// each signal on to the program's earlier handler, or to the default action.
void catch_crashes();

// Null unless a thread has crashed in it.
const machine_activity* crashed_machine();
// While a result exists, a crash of any other thread holds the process too.
std::shared_ptr<void> watch_for_crashes();
bool has_crashed_outside_machines();
// After a crash, the process ends with the result, or after two seconds.
std::shared_ptr<void> hold_process();

// Lets the handler run after this thread's stack has overflowed.
class signal_stack {
 public:
  signal_stack();
  ~signal_stack();
  signal_stack(const signal_stack&) = delete;
  signal_stack& operator=(const signal_stack&) = delete;

 private:
  std::unique_ptr<char[]> memory_;  // null: the thread has one of the program
};

}  // namespace troupe
