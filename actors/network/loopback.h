// Which addresses only the programs of this machine can reach: 127.0.0.0/8, also mapped to IPv6,
// and ::1. The spelling of a name never counts, since a name may resolve to any address.
#pragma once

#include <sys/socket.h>

#include <string>

#include "absl/status/statusor.h"

namespace troupe {

struct endpoint;

bool is_loopback(const sockaddr& address);
// False for a name, even for `localhost`.
bool is_loopback(const std::string& ip);
bool is_bound_to_loopback(int socket);
// Whether a port at `at` would listen on an address that is not loopback. The error is that of
// resolving its name.
absl::StatusOr<bool> resolves_beyond_loopback(const endpoint& at);
// The same, but false after such an error, since nothing can listen there.
bool listens_beyond_loopback(const endpoint& at);

}  // namespace troupe
