#include "actors/network/dialer.h"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>

#include "absl/strings/numbers.h"
#include "actors/network/name_lookup.h"
#include "actors/network/tls/caf_module.h"
#include "actors/protocol/messages/placement.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

// Waits until the connection under way on `fd` is established; the reason when it is not.
std::optional<std::string> await_connected(int fd, duration patience) {
  pollfd p{fd, POLLOUT, 0};
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(patience).count();
  const int ready = ::poll(&p, 1, static_cast<int>(ms));
  if (ready == 0) return "no answer in time";
  int error = errno;
  socklen_t size = sizeof error;
  if (ready > 0) ::getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0) return std::strerror(error);
  return std::nullopt;
}

// Null when connecting fails; `why` then has the reason.
std::unique_ptr<socket_holder> connect_to(const addrinfo& to, duration patience, std::string& why) {
  auto socket = std::make_unique<socket_holder>(
      ::socket(to.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket->get() < 0 ||
      (::connect(socket->get(), to.ai_addr, to.ai_addrlen) != 0 && errno != EINPROGRESS)) {
    why = std::strerror(errno);
    return nullptr;
  }
  const int on = 1;
  ::setsockopt(socket->get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (const auto failed = await_connected(socket->get(), patience)) {
    why = *failed;
    return nullptr;
  }
  return socket;
}

absl::StatusOr<std::unique_ptr<socket_holder>> connect_to_any(const name_lookup::addresses& all,
                                                              duration timeout) {
  if (!all.ok()) return all.status();
  std::string why;
  for (const addrinfo* a = all->get(); a != nullptr; a = a->ai_next)
    if (auto socket = connect_to(*a, timeout, why)) return socket;
  return absl::UnavailableError(why);
}

// A process that runs speaks first, closes a connection on which nothing will come, or answers TLS.
dialed probe_process(int fd, probe_kind kind, duration timeout) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  auto* const peer = reinterpret_cast<sockaddr*>(&address);
  char host[NI_MAXHOST];
  if (::getpeername(fd, peer, &size) != 0 ||
      ::getnameinfo(peer, size, host, sizeof host, nullptr, 0, NI_NUMERICHOST) != 0)
    return {nullptr, "the connection was lost"};
  if (kind == probe_kind::tls) {
    // It ends with a reset, since OpenSSL takes an orderly end for an error (tls/caf_module.h).
    const struct linger reset { 1, 0 };
    ::setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    const auto hello = tls_client_hello();
    ::send(fd, hello.data(), hello.size(), MSG_NOSIGNAL);
  } else {
    ::shutdown(fd, SHUT_WR);
  }
  pollfd p{fd, POLLIN, 0};
  if (::poll(&p, 1, static_cast<int>(timeout / std::chrono::milliseconds(1))) <= 0)
    return {nullptr, "no answer in time"};
  char first = 0;
  if (kind == probe_kind::tls && (::recv(fd, &first, 1, 0) != 1 || !begins_tls_record({&first, 1})))
    return {nullptr, "it does not speak TLS"};
  return {nullptr, {}, host};
}

class dialer {
 public:
  static constexpr const char* actor_name = "dialer";
  using handle = dialer_actor;
  struct options {};

  dialer(handle::pointer self, options) : self_(self) {}

  handle::behavior_type behavior() {
    return {[this](const dial_request& m) -> dialed {
      self_->quit();
      auto socket = connect_to_any(name_lookup(m.to).await(&self_->home_system()), m.patience);
      if (!socket.ok()) return {nullptr, std::string(socket.status().message())};
      if (m.probe != probe_kind::none) return probe_process((*socket)->get(), m.probe, m.patience);
      return {std::move(*socket), {}};
    }};
  }

 private:
  handle::pointer self_;
};

}  // namespace

std::optional<endpoint> parse_endpoint(const std::string& text) {
  if (text.size() > most_endpoint_bytes || text.find_first_of(" \t\r\n") != std::string::npos)
    return std::nullopt;
  const auto colon = text.rfind(':');
  if (colon == std::string::npos || colon == 0) return std::nullopt;
  uint32_t port = 0;
  if (!absl::SimpleAtoi(text.substr(colon + 1), &port) || port > 65535) return std::nullopt;
  auto host = text.substr(0, colon);
  if (host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  if (host.empty()) return std::nullopt;
  return endpoint{std::move(host), static_cast<uint16_t>(port)};
}

bool is_wildcard(const endpoint& e) { return e.host.find_first_not_of("0.:") == std::string::npos; }

socket_holder::~socket_holder() {
  if (fd_ >= 0) ::close(fd_);
}

absl::StatusOr<std::unique_ptr<socket_holder>> dial(const endpoint& to, duration patience) {
  return connect_to_any(name_lookup(to).await(nullptr), patience);
}

dialer_actor spawn_dialer(caf::actor_system& system) {
  return spawn_at<dialer>(system, as_pool(system, {.own_thread = true}), {});
}

}  // namespace troupe
