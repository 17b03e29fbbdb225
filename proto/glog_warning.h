// Keeps glog's "Logging before InitGoogleLogging()" out of the output of a program that has not
// initialized glog.
//
// The library cannot call InitGoogleLogging, because the program's own call would then abort. Nor
// can it write past glog, because the program's sinks and flags hold without that call too.
#pragma once

#include <functional>

namespace troupe::trace {

// Calls `log`, which must have glog write a line. During the first such line of a process, `stderr`
// is a filter that passes on all else, also for other threads. It has no fileno().
void without_glog_warning(const std::function<void()>& log);

}  // namespace troupe::trace
