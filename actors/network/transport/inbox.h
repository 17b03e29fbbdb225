// Passes what a transport receives to the actors of its connections. Thread safe. It holds no actor
// alive, and not the transport, whose thread calls it.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string_view>

#include "actors/network/transport/envelope.h"
#include "caf/actor.hpp"

namespace troupe {

class transport_inbox : public std::enable_shared_from_this<transport_inbox> {
 public:
  // Beyond it requests are dropped. Other messages have as much again, since the requests may wait
  // for them.
  static constexpr size_t max_request_bytes = 256 << 20;
  // It also gets what is for no other actor.
  static constexpr uint64_t acceptor = 0;

  // Until the actor exits, it gets each `envelope` for `number`.
  void add(uint64_t number, const caf::actor& receiver);
  void deliver(std::string_view bytes);

 private:
  caf::actor find(uint64_t number);

  std::mutex mutex_;
  std::map<uint64_t, caf::actor_addr> receivers_;
  std::atomic<size_t> bytes_ = 0;
};

}  // namespace troupe
