#include "tools/ctl/common/app_identifiers.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "actors/network/dialer.h"
#include "actors/runtime/compat/middleman.h"
#include "actors/runtime/compat/system.h"

namespace troupe::tools {
namespace {

// A port of CAF speaks first. Troupe's own port does not, so the wait is short.
std::vector<std::string> applications_at(const std::string& address, const security& tls,
                                         duration timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  const auto socket = dial(parse_endpoint(address).value_or(endpoint()), timeout);
  if (!socket.ok()) return {};
  const int fd = (*socket)->get();
  auto layer = encryption::to(address, tls);
  std::string plain;
  std::array<char, 4096> piece{};
  for (ssize_t size = 0;;) {
    std::vector<char> wire;
    const auto arrived = layer.decrypt({piece.data(), static_cast<size_t>(size)}, wire);
    if (!wire.empty()) ::send(fd, wire.data(), wire.size(), MSG_NOSIGNAL);
    if (!arrived.ok()) return {};
    if (auto found = compat::applications_in_handshake(plain.append(*arrived))) return *found;
    const auto left = (deadline - std::chrono::steady_clock::now()) / std::chrono::milliseconds(1);
    pollfd readable{fd, POLLIN, 0};
    if (left <= 0 || ::poll(&readable, 1, static_cast<int>(left)) <= 0) return {};
    size = ::recv(fd, piece.data(), piece.size(), 0);
    if (size <= 0) return {};
  }
}

}  // namespace

void adopt_app_identifiers(caf::actor_system_config& config,
                           const std::vector<std::string>& addresses, const security& tls,
                           duration timeout) {
  for (const auto& address : addresses) {
    const auto found =
        applications_at(address, tls, std::min<duration>(timeout, std::chrono::seconds(1)));
    if (found.empty()) continue;
    config.set(compat::setting("middleman.app-identifiers"), found);
    return;
  }
}

}  // namespace troupe::tools
