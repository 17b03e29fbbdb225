// Names and listening sockets, for servers that do not run on CAF's event loop.
#pragma once

#include <netdb.h>

#include <memory>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"

namespace troupe {

using address_list = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

// kNotFound: there is no such name. kUnavailable: the resolver cannot tell at the moment.
absl::StatusOr<address_list> resolve_endpoint(const endpoint& at);

// Returns the listening socket. kAlreadyExists: the port is in use. kNotFound: the address is not
// this host's.
absl::StatusOr<std::unique_ptr<socket_holder>> listen_on(const endpoint& at);

}  // namespace troupe
