#include "testing/redis/connections.h"

#include <algorithm>
#include <cstring>
#include <thread>
#include <utility>

#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/io/middleman.hpp"

namespace troupe::sim {
namespace {

// No process has so many file descriptors.
constexpr int64_t beyond_descriptors = 1 << 20;

// connections::connect() brings the clients.
class door final : public caf::io::doorman {
 public:
  door(caf::io::accept_handle handle, uint16_t port) : doorman(handle), port_(port) {}

  bool new_connection() override { return false; }
  void launch() override {}
  void graceful_shutdown() override { detach(nullptr, false); }
  std::string addr() const override { return "node"; }
  uint16_t port() const override { return port_; }
  void add_to_loop() override {}
  void remove_from_loop() override {}

 private:
  uint16_t port_;
};

}  // namespace

// -- one connection -------------------------------------------------------------------------------

connection::connection(caf::io::connection_handle handle, connections& of, listener told)
    : scribe(handle), of_(of), told_(std::move(told)) {}

void connection::send(std::string_view bytes) {
  sent_ += bytes;
  read();
}

void connection::read() {
  while (reads_ && is_open() && !sent_.empty()) {
    const size_t some = std::min(most_, sent_.size());
    read_.resize(some);
    std::memcpy(read_.data(), sent_.data(), some);
    sent_.erase(0, some);
    consume(&of_, read_.data(), some);
  }
}

std::string connection::take() {
  std::string taken(compat::view_of(written_));
  written_.clear();
  if (!taken.empty()) data_transferred(&of_, taken.size(), 0);
  return taken;
}

void connection::hang_up() {
  told_ = nullptr;
  if (!is_open()) return;
  // The broker may have run last on a thread that is gone.
  parent()->context(&of_);
  io_failure(&of_, caf::io::network::operation::read);
}

void connection::flush() {
  if (!written_.empty()) of_.tell_soon(this);
}

void connection::graceful_shutdown() {
  detach(&of_, false);
  of_.tell_soon(this);
}

void connection::add_to_loop() {
  if (std::exchange(reads_, true)) return;
  of_.post([self = connection_ptr(this)] { self->read(); });
}

// -- all of them ----------------------------------------------------------------------------------

connections::connections(caf::actor_system& system)
    : virtual_network(system), last_handle_(beyond_descriptors) {
  thread_id(std::this_thread::get_id());
}

void connections::load(caf::actor_system_config& config) {
  compat::virtual_middleman<connections>::load(config);
}

connections& connections::of(caf::actor_system& system) {
  return static_cast<connections&>(system.middleman().backend());
}

connection_ptr connections::connect(uint16_t port, connection::listener told) {
  const auto found = doors_.find(port);
  if (found == doors_.end() || found->second->detached()) return nullptr;
  auto fresh = caf::make_counted<connection>(caf::io::connection_handle::from_int(++last_handle_),
                                             *this, std::move(told));
  found->second->parent()->add_scribe(fresh);
  found->second->new_connection(this, fresh->hdl());
  return fresh;
}

caf::expected<caf::io::doorman_ptr> connections::new_tcp_doorman(uint16_t port, const char*, bool) {
  const auto handle = caf::io::accept_handle::from_int(++last_handle_);
  return doors_[port] = caf::make_counted<door>(handle, port);
}

void connections::tell_soon(connection_ptr client) {
  if (to_tell_.empty())
    post([this] {
      for (const auto& [handle, c] : std::exchange(to_tell_, {})) c->tell();
    });
  to_tell_.emplace(client->hdl().id(), std::move(client));
}

}  // namespace troupe::sim
