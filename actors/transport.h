// Carries bytes between nodes, for a program that wants neither network of remote.h. Implement
// it, hold it to transport/conformance.h, and hand it to a transport_network.
//
// A transport only tries. It may lose, repeat, delay and reorder messages, and reports none of
// that: connections, deadlines, checksums, versions and the outcome of each request are handled
// above it. Whoever can send to a node controls the cluster, so the transport keeps others out.
#pragma once

#include <functional>
#include <string>

#include <absl/status/status.h>

namespace troupe {

class transport {
 public:
  static constexpr size_t max_message_bytes = 128 << 20;

  // A medium that is slow with large messages should not let them delay urgent ones: heartbeats and
  // votes. Within a lane, a message that is overtaken counts as lost.
  enum class lane { urgent, bulk };

  // No call of the receiver is running or begins once the destructor has returned.
  virtual ~transport() = default;

  // Called once. From now on it gives `receiver` each whole message for `address`, from any thread.
  // Addresses are those of the membership, and mean what the transport says.
  virtual absl::Status listen(const std::string& address,
                              std::function<void(std::string)> receiver) = 0;

  // Called from several threads at once. It must not block: drop the message if its receiver is
  // unknown or absent, or if too much is queued for it.
  virtual void send(const std::string& address, lane over, std::string message) = 0;
};

}  // namespace troupe
