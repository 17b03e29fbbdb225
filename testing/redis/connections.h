// CAF's network in a simulation: the connections of Redis clients to gateways are bytes in memory,
// and brokers run in the simulation's scheduler like other actors.
//
// The gateway also calls the kernel by itself. Those calls fail, because no handle here is a file
// descriptor, and so all bytes go through CAF.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/runtime/compat/io.h"
#include "actors/runtime/compat/virtual_network.h"
#include "caf/io/doorman.hpp"
#include "caf/io/scribe.hpp"

namespace troupe::sim {

class connections;

// One connection: the broker knows it as a scribe, and the client by the functions below. They call
// the broker, so the client calls them from a message of its own.
class connection final : public caf::io::scribe {
 public:
  // Called when the broker has written something or has hung up.
  using listener = std::function<void()>;

  connection(caf::io::connection_handle handle, connections& of, listener told);

  void send(std::string_view bytes);
  // What the broker has written since the last call.
  std::string take();
  bool is_open() const { return !detached(); }
  void hang_up();
  void tell() const {
    if (told_) told_();
  }

  // -- for the broker ---------------------------------------------------------------------------

  void configure_read(caf::io::receive_policy::config how) override { most_ = how.second; }
  void ack_writes(bool) override {}
  compat::byte_buffer& wr_buf() override { return written_; }
  compat::byte_buffer& rd_buf() override { return read_; }
  void flush() override;
  void graceful_shutdown() override;
  std::string addr() const override { return "client"; }
  uint16_t port() const override { return 0; }
  void add_to_loop() override;
  void remove_from_loop() override { reads_ = false; }

 private:
  void read();

  connections& of_;
  listener told_;
  size_t most_ = 1;
  bool reads_ = true;
  std::string sent_;  // and not read yet
  compat::byte_buffer read_, written_;
};

using connection_ptr = caf::intrusive_ptr<connection>;

class connections final : public compat::virtual_network {
 public:
  explicit connections(caf::actor_system& system);

  // Adds the module that has this object.
  static void load(caf::actor_system_config& config);
  static connections& of(caf::actor_system& system);

  // Null when no broker listens at the port.
  connection_ptr connect(uint16_t port, connection::listener told);
  // Tells the client soon. When a gateway ends, it closes its connections in any order, and a seed
  // must give the same run again. So clients are told in the order in which they came.
  void tell_soon(connection_ptr client);

  caf::expected<caf::io::doorman_ptr> new_tcp_doorman(uint16_t port, const char* address,
                                                      bool reuse) override;

 private:
  std::map<uint16_t, caf::io::doorman_ptr> doors_;
  std::map<int64_t, connection_ptr> to_tell_;
  int64_t last_handle_;
};

}  // namespace troupe::sim
