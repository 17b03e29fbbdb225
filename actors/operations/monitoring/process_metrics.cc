#include "actors/operations/monitoring/process_metrics.h"

#include <sys/resource.h>

#include <algorithm>
#include <filesystem>

#include "actors/network/tls/tls.h"
#include "actors/operations/status/resident_memory.h"

namespace troupe::monitoring {
namespace {

void add_certificates(const status_page_options& options, exposition& to) {
  to.gauge("troupe_certificate_expiry_timestamp_seconds",
           "Unix time at which the first certificate in the file of this flag expires.");
  const auto add = [&](const std::string& flag, std::optional<std::chrono::sys_seconds> at) {
    if (at) to.add(std::max<int64_t>(0, at->time_since_epoch().count()), {{"flag", flag}});
  };
  for (const auto& [prefix, settings] : options.certificates) {
    const auto expiry = settings ? settings->expiry() : tls_expiry();
    add(prefix + "_ca", expiry.authorities);
    add(prefix + "_cert", expiry.certificate);
  }
}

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

// What every Prometheus client tells of its process, under the usual names.
void add_process(exposition& to) {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  to.counter("process_cpu_seconds_total", "Processor time of this process.");
  to.add_seconds(processor_time());
  to.gauge("process_resident_memory_bytes", "Memory of this process.", resident_bytes());
  to.gauge("process_open_fds", "File descriptors that are open.", open_files());
  to.gauge("process_max_fds", "File descriptors that may be open.", files.rlim_cur);
}

}  // namespace

void add_process_metrics(const status_page_options& options, exposition& to) {
  add_certificates(options, to);
  add_process(to);
  if (options.add_metrics) options.add_metrics(to);
}

}  // namespace troupe::monitoring
