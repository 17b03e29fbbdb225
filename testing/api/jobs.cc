// Entities whose tasks are requests to the slow service of tasks_test.py, at the abstract Unix
// socket SERVICE. With AS=actor the worker is one detached actor.
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <stdexcept>

#include "actors/entity.h"
#include "actors/tasks.h"

struct job {
  static constexpr bool allows_missing_fields = true;
  uint32_t count = 1, ms = 0;
  std::string fault;  // "crash", "exit", or "throw"
};
struct progress {};
struct batch {
  using messages = troupe::types<job, progress>;
  using public_messages = messages;
  using tasks = troupe::types<job>;
  uint64_t done = 0;

  static void on(const job& m, troupe::entity_effects<batch>& fx) {
    for (uint32_t i = 0; i < m.count; ++i) fx.run(m);
  }
  void on(const troupe::response<job>& r) { done += r.result ? 1 : 0; }
  uint64_t on(const progress& /*m*/) const { return done; }
};
auto inspect(auto& f, job& m) { return TROUPE_FIELDS(f, m.count, m.ms, m.fault); }
auto inspect(auto& f, batch& b) { return TROUPE_FIELDS(f, b.done); }
TROUPE_MESSAGE_TYPES(200, job, progress);

namespace {

std::string setting(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nothing sets one
  return value != nullptr ? value : "";
}

int connect_to_service() {
  sockaddr_un address{.sun_family = AF_UNIX};
  const auto length = setting("SERVICE").copy(&address.sun_path[1], sizeof address.sun_path - 1);
  const int connection = ::socket(AF_UNIX, SOCK_STREAM, 0);
  if (::connect(connection, reinterpret_cast<const sockaddr*>(&address),
                sizeof address.sun_family + 1 + length) != 0)
    throw std::runtime_error("no connection to the service");
  return connection;
}

void work(const std::string& id, const job& t) {
  if (t.fault == "crash") static_cast<void>(std::raise(SIGSEGV));
  if (t.fault == "exit") std::_Exit(3);
  if (t.fault == "throw") throw std::runtime_error("the answer is no JSON");
  thread_local const int connection = connect_to_service();
  const auto request = id + " " + std::to_string(t.ms) + "\n";
  char answer = 0;
  if (::write(connection, request.data(), request.size()) < 0 ||
      ::read(connection, &answer, 1) != 1 || answer != 'y')
    throw std::runtime_error("the service is down");
}

}  // namespace

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  // A sanitizer handles SIGSEGV but not SIGABRT, so the fault would count as no crash.
  static_cast<void>(std::signal(SIGSEGV, SIG_DFL));
  const auto [host, batches] = troupe::value_or_exit(troupe::spawn_entities<batch>(system));
  const auto function = [](const job& t, const troupe::task_context& task) { work(task.id(), t); };
  const auto actor = []() -> caf::behavior {
    return {[](const std::string& id, const job& t) { work(id, t); }};
  };
  const troupe::task_options options{.longest_backoff = std::chrono::seconds(4)};
  const auto served =
      setting("AS") == "actor"
          ? troupe::serve_tasks<job>(host, system.spawn<caf::detached>(actor), options)
          : troupe::serve_tasks<job>(host, function, options);
  if (!served.ok()) troupe::exit_with_error(served);
  troupe::run_until_stopped(host);
}
CAF_MAIN()
