// The servers that a client of a cluster asks in turn: after a failure, the next one.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "actors/protocol/messages/interfaces.h"

namespace troupe {

class server_rotation {
 public:
  using finder = std::function<std::vector<peer_actor>()>;

  // `find`, if given, is asked for a new list when each server has failed once, since the replicas
  // of a group may move.
  server_rotation(std::vector<peer_actor> servers, finder find)
      : servers_(std::move(servers)), find_(std::move(find)) {}

  const peer_actor& current() const { return servers_[position_]; }
  size_t position() const { return position_; }
  // Moves on to the next server after a failure at position `at`. If several requests fail at one
  // server, only the first failure moves the position.
  void on_failure(size_t at) {
    if (at != position_) return;
    position_ = (at + 1) % servers_.size();
    if (position_ != 0 || !find_) return;
    if (auto found = find_(); !found.empty()) servers_ = std::move(found);
  }

 private:
  std::vector<peer_actor> servers_;
  finder find_;
  size_t position_ = 0;
};

}  // namespace troupe
