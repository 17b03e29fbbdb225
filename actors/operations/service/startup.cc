#include "actors/operations/service/startup.h"

#include <unistd.h>

#include <csignal>
#include <mutex>
#include <optional>

#include "absl/strings/escaping.h"
#include "actors/operations/service/run.h"
#include "actors/operations/service/service_manager.h"

namespace troupe::service {
namespace {

struct startups {
  std::mutex mutex;
  size_t count = 0;
  std::optional<watchdog> after_ready;
};

// It is never destroyed, since another thread may exit the process during a start.
startups& all_startups() {
  static auto& all = *new startups;
  return all;
}

void exit_on_signal(int /*number*/) { ::_exit(0); }
// Unlike SIG_IGN, a handler is not passed on to programs that the process starts.
void ignore_signal(int /*number*/) {}

void replace_handler(int number, sighandler_t expected, sighandler_t handler) {
  struct sigaction action {};
  if (::sigaction(number, nullptr, &action) != 0 || action.sa_handler != expected) return;
  action.sa_handler = handler;
  action.sa_flags = SA_RESTART;
  ::sigaction(number, &action, nullptr);
}

bool is_first_process() { return ::getpid() == 1; }

}  // namespace

startup::startup() {
  raise_descriptor_limit();  // the replicas open their files before the service runs
  auto& all = all_startups();
  const std::lock_guard lock(all.mutex);
  ++all.count;
  replace_handler(SIGTERM, SIG_DFL, exit_on_signal);
  replace_handler(SIGHUP, SIG_DFL, ignore_signal);
  if (is_first_process()) replace_handler(SIGINT, SIG_DFL, exit_on_signal);
}

startup::~startup() {
  auto& all = all_startups();
  const std::lock_guard lock(all.mutex);
  if (--all.count > 0) return;
  if (all.after_ready)
    tell_service_manager("STATUS=");
  else
    replace_handler(SIGHUP, ignore_signal, SIG_DFL);
  if (!is_first_process()) replace_handler(SIGTERM, exit_on_signal, SIG_DFL);
}

void startup::report_waiting(const std::string& why) {
  auto& all = all_startups();
  const std::lock_guard lock(all.mutex);
  // A line break would begin another message.
  tell_service_manager("READY=1\nSTATUS=" + absl::Utf8SafeCHexEscape(why));
  if (!has_service_manager() || all.after_ready) return;
  // Without a thread, the service manager restarts the process, which is the best remedy.
  start_threads([&] { all.after_ready.emplace([](auto) { return true; }); }).IgnoreError();
}

void startup::hand_over() {
  auto& all = all_startups();
  const std::lock_guard lock(all.mutex);
  all.after_ready.reset();
}

}  // namespace troupe::service
