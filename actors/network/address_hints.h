// The IP addresses of nodes whose address is a name. After a restart, DNS may give a pod's old
// address for half a minute, or none.
//
// A node says in each handshake which address it has. The node that it has called notes the IP
// address, and passes it on to all who have called it too: two nodes that have both moved cannot
// call each other, and nobody calls a client. A hint lasts as long as the connection that brought
// it. line.h has the use of hints.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "caf/fwd.hpp"

namespace troupe {

struct address_hint {
  std::string address = {};  // host:port, as in the membership
  std::string ip = {};
  uint64_t process = 0;  // address_hints::process() of the node

  bool operator==(const address_hint&) const = default;
};

// Whether the host of this address needs a lookup.
bool has_host_name(const std::string& address);

// What the connections of one actor system have heard. Thread safe.
class address_hints {
 public:
  // So many fit into a frame.
  static constexpr size_t max_passed_on = 32;

  static std::shared_ptr<address_hints> of(const caf::actor_system& system);

  // A random number. It shows whether a hint has led to the node that gave it.
  uint64_t process() const { return process_; }

  // `sender` is the IP address at the other end of the connection.
  void add_caller(uint64_t connection, const std::string& sender, address_hint claimed);
  void set_passed_on(uint64_t connection, const std::string& sender,
                     std::vector<address_hint> hints);
  void forget(uint64_t connection);

  // Those of callers come first, and among them the newest.
  std::vector<address_hint> about(const std::string& address) const;
  // The newest of callers. `changes()` rises when they may have changed.
  std::vector<address_hint> to_pass_on() const;
  uint64_t changes() const { return changes_; }

 private:
  static uint64_t draw_process();

  const uint64_t process_ = draw_process();
  std::atomic<uint64_t> changes_ = 0;
  mutable std::mutex mutex_;
  // By connection. A newer one has a higher number.
  std::map<uint64_t, address_hint, std::greater<>> of_callers_;
  std::map<uint64_t, std::vector<address_hint>, std::greater<>> passed_on_;
};

// Finds the processes that claim a peer's address while the peer runs, such as a clone of its
// machine. Such a copy must not take the peer's place when the peer restarts.
class copy_detector {
 public:
  // Call it while connected to the process `peer`, at intervals that no dead connection outlasts.
  void note(uint64_t peer, const std::vector<address_hint>& hints);
  bool is_copy(const address_hint& hint) const { return copies_.contains(hint.process); }

 private:
  std::set<uint64_t> suspects_, copies_;
};

}  // namespace troupe
