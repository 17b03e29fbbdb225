#include "actors/operations/service/service_manager.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"

namespace troupe::service {
namespace {

std::string_view variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

// How often the service manager wants to hear of this process; 0: never.
std::chrono::microseconds wanted_interval() {
  uint64_t most = 0, process = 0;
  if (!absl::SimpleAtoi(std::string(variable("WATCHDOG_USEC")), &most)) return {};
  // The variables of a service also reach processes that it starts.
  if (absl::SimpleAtoi(std::string(variable("WATCHDOG_PID")), &process) &&
      process != static_cast<uint64_t>(::getpid()))
    return {};
  return std::chrono::microseconds(most);
}

}  // namespace

bool has_service_manager() { return !variable("NOTIFY_SOCKET").empty(); }

void tell_service_manager(const std::string& state) {
  const auto at = variable("NOTIFY_SOCKET");
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (at.empty() || at.size() >= sizeof address.sun_path) return;
  std::ranges::copy(at, address.sun_path);
  if (at.front() == '@') address.sun_path[0] = '\0';  // a name that is no file
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0) return;
  // MSG_DONTWAIT: a service manager that hangs must not hold up the node.
  ::sendto(socket, state.data(), state.size(), MSG_NOSIGNAL | MSG_DONTWAIT,
           reinterpret_cast<const sockaddr*>(&address),
           static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + at.size()));
  ::close(socket);
}

watchdog::watchdog(check alive) {
  // A check and the wait before it take two thirds of the time at most.
  if (const auto most = wanted_interval(); most.count() > 0)
    reports_.emplace(most / 3, [most, alive = std::move(alive)] {
      if (alive(most / 3)) tell_service_manager("WATCHDOG=1");
    });
}

}  // namespace troupe::service
