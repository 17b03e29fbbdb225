// Resolves one host name. Nothing can interrupt getaddrinfo, and a name server that is silent holds
// it for many seconds, so it runs in a thread that nobody has to wait for.
#pragma once

#include <netdb.h>

#include <future>
#include <memory>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"

namespace troupe {

class name_lookup {
 public:
  using addresses = absl::StatusOr<std::shared_ptr<const addrinfo>>;

  // Begins at once, so that several lookups overlap.
  explicit name_lookup(const endpoint& name);

  // Blocks until the answer comes, or `system` ends if there is one. Call it once.
  addresses await(caf::actor_system* system);

 private:
  std::future<addresses> answer_;
};

}  // namespace troupe
