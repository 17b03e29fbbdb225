// Keeps a stalled reader of stderr from stalling the program. This concerns the whole process, so
// the library never does it by itself: a program asks for it in main().
#pragma once

#include <cstdint>

namespace troupe {

// From now on, all that is written to `stderr`, std::cerr and std::clog, by glog too, goes through
// a log_queue of 4 MiB. No setting of glog changes. Call it before other threads start.
//
// exit() and quick_exit() wait for the queue, two seconds at most. So do abort() and crashes,
// unless the program has a handler of its own for their signal. Afterwards `stderr` has no
// fileno(), and prints nothing in the child of a fork(): use STDERR_FILENO there.
void make_stderr_async();

// How many lines never reached stderr.
uint64_t dropped_log_lines();

}  // namespace troupe
