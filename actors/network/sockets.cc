#include "actors/network/sockets.h"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string>

#include "absl/strings/match.h"
#include "storage/try.h"

namespace troupe {
namespace {

std::string numeric_host_of(const addrinfo& a) {
  std::array<char, NI_MAXHOST> host{};
  ::getnameinfo(a.ai_addr, a.ai_addrlen, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST);
  return host.data();
}

absl::Status last_socket_error() {
  if (errno == EADDRINUSE) return absl::AlreadyExistsError(std::strerror(errno));
  if (errno == EADDRNOTAVAIL) return absl::NotFoundError(std::strerror(errno));
  return absl::FailedPreconditionError(std::strerror(errno));
}

absl::StatusOr<std::unique_ptr<socket_holder>> bound_to(const addrinfo& a) {
  auto socket =
      std::make_unique<socket_holder>(::socket(a.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (socket->get() < 0) return last_socket_error();
  const int on = 1;
  ::setsockopt(socket->get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(socket->get(), a.ai_addr, a.ai_addrlen) != 0) return last_socket_error();
  return socket;
}

}  // namespace

absl::StatusOr<address_list> resolve_endpoint(const endpoint& at) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(at.host.c_str(), std::to_string(at.port).c_str(), &hints, &found);
  if (error == 0) return address_list(found, &::freeaddrinfo);
  const bool unknown = error == EAI_NONAME || error == EAI_NODATA;
  return absl::Status(unknown ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable,
                      ::gai_strerror(error));
}

absl::StatusOr<std::vector<std::string>> own_ips_of(const endpoint& at) {
  if (at.host.empty()) return absl::NotFoundError("it has no host");
  TROUPE_TRY_LET(const auto addresses, resolve_endpoint({at.host, /*port=*/0}));
  std::vector<std::string> own;
  for (const auto* a = addresses.get(); a != nullptr; a = a->ai_next) {
    // CAF cannot listen on a link-local address, which ends in "%INTERFACE".
    const auto ip = numeric_host_of(*a);
    if (!absl::StrContains(ip, '%') && std::ranges::find(own, ip) == own.end() && bound_to(*a).ok())
      own.push_back(ip);
  }
  if (own.empty()) own.push_back(numeric_host_of(*addresses));
  return own;
}

absl::StatusOr<listening_sockets> listen_on(const endpoint& at) {
  TROUPE_TRY_LET(const auto ips, own_ips_of(at));
  listening_sockets all;
  for (const auto& ip : ips) {
    TROUPE_TRY_LET(const auto address, resolve_endpoint({ip, at.port}));
    TROUPE_TRY_LET(auto socket, bound_to(*address));
    if (::listen(socket->get(), 1) != 0) return last_socket_error();
    all.push_back(std::move(socket));
  }
  return all;
}

}  // namespace troupe
