#include "actors/network/sockets.h"

#include <sys/socket.h>

#include <cstring>
#include <string>

namespace troupe {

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

absl::StatusOr<std::unique_ptr<socket_holder>> listen_on(const endpoint& at) {
  const auto addresses = resolve_endpoint(at);
  if (!addresses.ok()) return addresses.status();
  const addrinfo& found = **addresses;
  auto socket =
      std::make_unique<socket_holder>(::socket(found.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  ::setsockopt(socket->get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(socket->get(), found.ai_addr, found.ai_addrlen) == 0 &&
      ::listen(socket->get(), 1) == 0)
    return socket;
  if (errno == EADDRINUSE) return absl::AlreadyExistsError(std::strerror(errno));
  if (errno == EADDRNOTAVAIL) return absl::NotFoundError(std::strerror(errno));
  return absl::FailedPreconditionError(std::strerror(errno));
}

}  // namespace troupe
