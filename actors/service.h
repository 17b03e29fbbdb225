// For a program that runs as a service. The rest of the library touches only the signals of a
// crash, and SIGTERM and SIGHUP during a start (tools/docs/reference/operating.md).
#pragma once

#include <functional>
#include <utility>

#include <absl/status/statusor.h>

namespace troupe {

class raft;
class group_host;

struct service_hooks {
  // The program's own main loop, if it has one. It runs in the calling thread, and the service
  // stops when it returns. After a signal or a failure, the process exits without waiting for it.
  std::function<void()> work = {};
  // These two may be called from another thread. On SIGHUP:
  std::function<void()> on_reload = {};
  // Before the node stops, unless it has failed. Requests still work. After a signal, /readyz
  // fails.
  std::function<void()> on_stop = {};
  // In place of `work`, for a loop that reads standard input. It is left out if that is /dev/null,
  // as under a service manager, where its end would stop the service at once.
  std::function<void()> console = {};
};

// Runs until SIGTERM or SIGINT, or until the program stops the node. After a signal it serves on
// for node_config::stop_delay and stop_quorum_timeout. Then it hands over the leaderships, closes
// the files and returns. If the node fails, it exits with code 1, since CAF 0.17 ignores what
// `caf_main` returns.
//
// Meanwhile it reloads the certificates on SIGHUP, and tells systemd when the process is ready,
// alive and stopping. It raises the soft limit of file descriptors to the hard one. The signals get
// their earlier handlers back at the end.
void run_until_stopped(const raft& node, const service_hooks& hooks = {});
void run_until_stopped(const group_host& host, const service_hooks& hooks = {});

// Prints the error to stderr, and exits with code 1 at once.
[[noreturn]] void exit_with_error(const absl::Status& why);
// The same, but with code 2 if a restart cannot help: an option is wrong, or the data is refused.
[[noreturn]] void exit_without_start(const absl::Status& why);

// For the start of a program.
template <class T>
T value_or_exit(absl::StatusOr<T> result) {
  if (!result.ok()) exit_without_start(result.status());
  return *std::move(result);
}

}  // namespace troupe
