// Names and listening sockets, for servers that do not run on CAF's event loop.
#pragma once

#include <netdb.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"

namespace troupe {

using address_list = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

// kNotFound: there is no such name. kUnavailable: the resolver cannot tell at the moment.
absl::StatusOr<address_list> resolve_endpoint(const endpoint& at);

// The IP addresses of `at` that this machine has. If it has none, one on which listening will fail.
absl::StatusOr<std::vector<std::string>> own_ips_of(const endpoint& at);

using listening_sockets = std::vector<std::unique_ptr<socket_holder>>;

// Returns a socket for each of those. kAlreadyExists: the port is in use. kNotFound: no address is
// this machine's.
absl::StatusOr<listening_sockets> listen_on(const endpoint& at);

}  // namespace troupe
