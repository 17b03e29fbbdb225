// Which addresses only the programs of this machine can reach: 127.0.0.0/8, also mapped to IPv6,
// and ::1. The spelling of a name never counts, since a name may resolve to any address.
#pragma once

#include <sys/socket.h>

#include <string>

namespace troupe {

struct endpoint;

bool is_loopback(const sockaddr& address);
// False for a name, even for `localhost`.
bool is_loopback(const std::string& ip);
bool is_bound_to_loopback(int socket);
// Whether a port at `at` would listen on an address that is not loopback. Resolves a name, and is
// false if that fails, since nothing can listen there.
bool listens_beyond_loopback(const endpoint& at);

}  // namespace troupe
