// Opens one TCP connection without blocking other actors. CAF's own connect runs in a single actor,
// where a peer that does not answer delays all others.
#pragma once

#include <memory>
#include <string>

#include <absl/status/statusor.h>
#include <caf/typed_actor.hpp>

#include "../protocol/messages/messages.h"

namespace troupe {

// The length of a host name of 255 bytes, the limit of DNS, and of a port.
constexpr size_t most_endpoint_bytes = 255 + 6;

// Splits "host:port" or "[v6]:port". Nothing for any other text, or one with spaces.
struct endpoint {
  std::string host;
  uint16_t port = 0;

  bool operator==(const endpoint&) const = default;
};
std::optional<endpoint> parse_endpoint(const std::string& text);
// Whether the host means all addresses, like 0.0.0.0. A node that dials it reaches itself.
bool is_wildcard(const endpoint& e);

// An open file descriptor that closes itself unless it is taken.
class socket_holder {
 public:
  explicit socket_holder(int fd) : fd_(fd) {}
  ~socket_holder();
  socket_holder(const socket_holder&) = delete;
  socket_holder& operator=(const socket_holder&) = delete;
  int get() const { return fd_; }
  int take() { return std::exchange(fd_, -1); }

 private:
  int fd_;
};

// Tries every address of the host in turn. Blocks for at most `patience` for each, and while the
// name is being resolved.
absl::StatusOr<std::unique_ptr<socket_holder>> dial(const endpoint& to, duration patience);

// A probe only finds out whether a process runs at a port, and keeps no socket. That a connection
// is accepted does not show it: the kernel also does that for a process that is stopped.
enum class probe_kind : uint8_t { none, plain, tls };

struct dial_request {
  endpoint to;
  duration patience;
  probe_kind probe = probe_kind::none;
};
struct dialed {
  std::shared_ptr<socket_holder> socket;  // null: could not connect
  std::string why;
  std::string numeric_host = {};  // that has answered a probe
};

// Answers one request on a thread of its own, and ends.
using dialer_actor = caf::typed_actor<replies_to<dial_request>::with<dialed>>;
dialer_actor spawn_dialer(caf::actor_system& system);

}  // namespace troupe
