// The handlers that must not run in this process for now. A bug that has taken down one member with
// one request would take down the next with another, and with it the quorum.
//
// The replicas of a host share the table, since a crash in any of them ends all. Their servers
// renew a hold until the harmed node is back (server/harm_tracker.h), and their machines read it.
//
// Thread safe.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "proto/ids.h"

namespace troupe {

class handler_holds {
 public:
  // The handler for one type of message has harmed a node.
  struct harm {
    uint32_t type = 0;
    node_id at;
    auto operator<=>(const harm&) const = default;
  };

  // How long a hold lasts without a renewal.
  static constexpr duration lifetime = std::chrono::seconds(2);
  // The nodes resume one after the other, at this interval. Otherwise the work that has gathered
  // meanwhile could crash several at once, before any has warned the others.
  static constexpr duration resume_interval = std::chrono::seconds(2);

  // `earlier` are nodes that resume before this one.
  void add(harm h, bool is_crash, const std::set<node_id>& earlier, instant now);
  // False if an operator has ended the hold.
  bool renew(harm h, instant now);
  void clear();

  bool empty() const { return is_empty_.load(std::memory_order_relaxed); }
  // The node for whose sake the handler is held; none if it may run. One crash is enough for that,
  // or two hangs: a node that hangs still votes and stores the log.
  node_id victim_of(uint32_t type, instant now);

 private:
  struct hold {
    bool is_crash = false;
    std::set<node_id> earlier;
    instant renewed;
  };

  std::mutex mutex_;
  std::map<harm, hold> holds_;
  std::atomic<bool> is_empty_ = true;
};

}  // namespace troupe
