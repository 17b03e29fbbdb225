#include "tools/http/process_metrics.h"

#include <sys/resource.h>

#include <filesystem>

#include "proto/logging/async_stderr.h"
#include "tools/status/resident_memory.h"

namespace troupe::http {
namespace {

duration processor_time() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  const auto of = [](const timeval& t) {
    return std::chrono::seconds(t.tv_sec) + std::chrono::microseconds(t.tv_usec);
  };
  return of(used.ru_utime) + of(used.ru_stime);
}

uint64_t open_files() {
  std::error_code failed;
  std::filesystem::directory_iterator file("/proc/self/fd", failed);
  uint64_t count = 0;
  for (; !failed && file != std::filesystem::directory_iterator(); file.increment(failed)) ++count;
  return count;
}

}  // namespace

void add_process(exposition& to) {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  to.counter("process_cpu_seconds_total", "Processor time of this process.");
  to.add_seconds(processor_time());
  to.gauge("process_resident_memory_bytes", "Memory of this process.", tools::resident_bytes());
  to.gauge("process_open_fds", "File descriptors that are open.", open_files());
  to.gauge("process_max_fds", "File descriptors that may be open.", files.rlim_cur);
  to.counter("troupe_stderr_dropped_lines_total",
             "Log lines that this process dropped because stderr was too slow or failed.",
             dropped_log_lines());
}

}  // namespace troupe::http
