// A middleman without sockets, for a virtual_system. Its brokers run like other actors.
#pragma once

#include "actors/runtime/compat/version.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/io/middleman.hpp"

#if TROUPE_CAF_1
#include "caf/io/network/multiplexer.hpp"
#else
#include "caf/io/network/test_multiplexer.hpp"
#include "caf/scheduler/abstract_coordinator.hpp"
#endif

namespace troupe::compat {

#if TROUPE_CAF_1

// A subclass gives it doormen.
class virtual_network : public caf::io::network::multiplexer {
 public:
  using socket = caf::io::network::native_socket;
  using datagrams = caf::io::datagram_servant_ptr;

  explicit virtual_network(caf::actor_system& system) : multiplexer(system) {}

  void schedule(caf::resumable* job) override { system().scheduler().schedule(job); }
  void delay(caf::resumable* job) override { schedule(job); }

  caf::io::scribe_ptr new_scribe(socket) override { return nullptr; }
  caf::expected<caf::io::scribe_ptr> new_tcp_scribe(const std::string&, uint16_t) override {
    return caf::error(caf::sec::feature_disabled);
  }
  caf::io::doorman_ptr new_doorman(socket) override { return nullptr; }
  datagrams new_datagram_servant(socket) override { return nullptr; }
  datagrams new_datagram_servant_for_endpoint(socket,
                                              const caf::io::network::ip_endpoint&) override {
    return nullptr;
  }
  caf::expected<datagrams> new_remote_udp_endpoint(const std::string&, uint16_t) override {
    return caf::error(caf::sec::feature_disabled);
  }
  caf::expected<datagrams> new_local_udp_endpoint(uint16_t, const char*, bool) override {
    return caf::error(caf::sec::feature_disabled);
  }
  supervisor_ptr make_supervisor() override { return nullptr; }
  bool try_run_once() override { return false; }
  void run_once() override {}
  void run() override {}
};

#else

class virtual_network : public caf::io::network::test_multiplexer {
 public:
  explicit virtual_network(caf::actor_system& system) : test_multiplexer(&system) {}

 protected:
  void exec_later(caf::resumable* job) override { system().scheduler().enqueue(job); }
};

#endif

template <class Network>
class virtual_middleman final : public caf::io::middleman {
 public:
  explicit virtual_middleman(caf::actor_system& system) : middleman(system), network_(system) {}

  caf::io::network::multiplexer& backend() override { return network_; }

#if TROUPE_CAF_1
  static void load(caf::actor_system_config& config) {
    init_global_meta_objects();
    config.load<virtual_middleman>();
  }
  static caf::actor_system_module* make(caf::actor_system& system) {
    return new virtual_middleman(system);
  }
  // They would start and join a thread.
  void start() override {}
  void stop() override {}
#else
  static void load(caf::actor_system_config& config) {
    config.load<virtual_middleman>();
    config.set("middleman.network-backend", caf::atom("testing"));
  }
  static caf::actor_system::module* make(caf::actor_system& system,
                                         caf::detail::type_list<> /*arguments*/) {
    return new virtual_middleman(system);
  }
#endif

 private:
  Network network_;
};

}  // namespace troupe::compat
