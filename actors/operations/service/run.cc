#include "actors/operations/service/run.h"

#include <malloc.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <future>
#include <iostream>
#include <optional>
#include <thread>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "actors/network/certificate_watcher.h"
#include "actors/operations/service/detached_call.h"
#include "actors/operations/service/periodic.h"
#include "actors/operations/service/startup.h"
#include "actors/operations/status/resident_memory.h"
#include "actors/protocol/edge/exits.h"
#include "actors/raft.h"
#include "storage/env/errors.h"

namespace troupe {
namespace service {
namespace {

void start_or_exit(const auto& start) {
  if (const auto started = start_threads(start); !started.ok()) exit_with_error(started);
}

// Each arena of glibc's malloc keeps the most that its threads have ever used, so a process grows
// for hours when buffers come and go, as with moves. Trimming takes time and locks, so it waits
// until the process has grown by an eighth.
void return_free_memory(uint64_t& after_last_trim) {
  if (resident_bytes() <= after_last_trim + after_last_trim / 8) return;
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
  after_last_trim = resident_bytes();
}

bool has_input() {
  struct stat input {
  }, null{};
  return ::fstat(STDIN_FILENO, &input) == 0 &&
         !(S_ISCHR(input.st_mode) && ::stat("/dev/null", &null) == 0 &&
           input.st_rdev == null.st_rdev);
}

void serve(const subject& what, const service_hooks& hooks, stop_signals& signals) {
  tell_service_manager("READY=1");
  await_stop(signals, what.answers, hooks.on_reload);
  // The service manager has a timeout of its own for the stop.
  std::optional<watchdog> alive;
  start_threads([&] { alive.emplace([](auto) { return true; }); }).IgnoreError();
  if (stop_signals::is_stopping()) {
    const bool has_exited = exits({what.root}).await(what.stop_delay);
    if (!has_exited && what.await_turn) what.await_turn();
  }
  if (hooks.on_stop && what.failure().empty()) hooks.on_stop();
  const bool has_closed = what.shut_down();
  if (const auto why = what.failure(); !why.empty()) exit_with_error(absl::AbortedError(why));
  if (!has_closed) exit_with_error(absl::DeadlineExceededError("the files are not closed in time"));
  // A task that ignores should_stop() may use the caller's variables, which a return would destroy.
  if (stop_signals::is_stopping() && !detached_call::have_all_ended(std::chrono::seconds(1)))
    exit_now(0);
}

}  // namespace

void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

// A node that hangs does not even tell that the time is up.
bool node_answers(raft node, std::chrono::nanoseconds timeout) {
  auto status = node.status(timeout);
  return status.wait_for(timeout) == std::future_status::ready && status.get().ok();
}

void await_stop(stop_signals& signals, watchdog::check answers,
                const std::function<void()>& on_reload) {
  std::optional<watchdog> alive;
  start_or_exit([&] { alive.emplace(std::move(answers)); });
  signals.await([&] {
    reload_certificates();
    if (on_reload) on_reload();
  });
  tell_service_manager("STOPPING=1");
}

void run(const subject& what, const service_hooks& hooks) {
  stop_signals signals;
  startup::hand_over();
  raise_descriptor_limit();
  what.root->attach_functor(signals.trigger());
  uint64_t after_last_trim = 0;
  std::optional<periodic> trims;
  start_or_exit([&] {
    trims.emplace(std::chrono::seconds(5), [&] { return_free_memory(after_last_trim); });
  });
  const auto& work = hooks.console && has_input() ? hooks.console : hooks.work;
  if (!work) return serve(what, hooks, signals);
  std::promise<void> work_ended;
  const auto serve_beside_work = [&, ended = work_ended.get_future()] {
    serve(what, hooks, signals);
    // The work may be blocked for good, as in a read of its input.
    while (ended.wait_for(std::chrono::milliseconds(250)) != std::future_status::ready)
      if (stop_signals::is_stopping()) exit_now(0);
  };
  std::jthread server;
  start_or_exit([&] { server = std::jthread(std::cref(serve_beside_work)); });
  const absl::Cleanup stop = [&] {
    work_ended.set_value();
    signals.trigger()();
  };
  work();
}

}  // namespace service

void exit_with_error(const absl::Status& why) {
  std::cerr << why.ToString() + "\n";
  service::exit_now(1);
}

void exit_without_start(const absl::Status& why) {
  std::cerr << why.ToString() + "\n";
  service::exit_now(storage::is_final(why) ? 2 : 1);
}

}  // namespace troupe
