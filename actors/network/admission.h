// How many connections a port takes. Nodes, client processes and tools each have their own room, so
// that no crowd of one kind keeps another out.
#pragma once

#include <array>
#include <atomic>
#include <memory>

#include "absl/status/statusor.h"
#include "actors/network/hello.h"

namespace troupe {

// Thread safe.
class admission : public std::enable_shared_from_this<admission> {
 public:
  // Tools share their room with the nodes and clients that do not say what they are, as those of
  // older releases.
  static constexpr size_t max_tools = 128, max_nodes = 4096;

  explicit admission(size_t max_clients) : max_clients_(max_clients) {}

  // The result holds a place until it is destroyed, so the connection keeps it for as long as it is
  // open. The text of an error is meant for the peer that has called.
  absl::StatusOr<std::shared_ptr<void>> admit(const hello& caller);
  // How many connections may be open that have not sent their hello yet; beyond that, the listener
  // closes the oldest. The number includes the places that clients do not use. Otherwise the many
  // clients that reconnect after a restart would displace the handshake of a node.
  size_t max_silent() const;

 private:
  enum kind : uint8_t { tool, node, client };

  size_t limit_of(kind of) const;

  const size_t max_clients_;
  std::array<std::atomic<size_t>, 3> open_{};  // by kind
};

}  // namespace troupe
