// Tells the clients of one gateway which of the keys that they track have changed.
//
// The changes come from this node's machine, which applies every write whoever leads
// (kv/engine/message_feed.h). But the leader answers the reads, so a change may be known here
// before the reply with the older value. An invalidation therefore waits until all replies that its
// client awaited at that moment are in the output. send_early() sends a copy ahead of them.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <span>
#include <string>

#include "tools/node/gateway/connection/connection.h"

namespace troupe::redis {

class invalidations {
 public:
  // On which a client of RESP2 gets them.
  static constexpr std::string_view channel = "__redis__:invalidate";
  // Of those that wait. Beyond it, a client's become one invalidation of all keys.
  static constexpr size_t max_held_bytes = 32 << 20;

  explicit invalidations(std::shared_ptr<commons> shared);
  ~invalidations() { shared_->is_connected = nullptr; }
  invalidations(const invalidations&) = delete;
  invalidations& operator=(const invalidations&) = delete;

  // For every client, since any may be the target of REDIRECT. Call drop() before `c` ends.
  void add(connection& c) { clients_[c.who().id] = &c; }
  void drop(connection& c);

  void deliver(const kv::message_feed::news& news);
  // For when changes may be missed.
  void invalidate_all();
  // The same at the next send_early(), once for any number of calls, since it visits every client.
  void invalidate_all_soon() { owes_all_ = true; }
  // Sends those that need wait no longer. Call it after outcomes.
  void send();
  // Also sends a copy of those that wait, since clients read their caches while commands are under
  // way. Call it after the reply to a write, and when replies may take long.
  void send_early();

 private:
  struct held {
    kv::invalidation what;
    uint64_t mark = 0;  // run_queue::mark
    bool was_sent_early = false;

    size_t bytes() const { return sizeof(held) + (what.key ? what.key->size() : 0); }
  };

  void invalidate(const kv::invalidation& change);
  bool tell(connection& c, const kv::invalidation& change);
  void hold(const connection& c, kv::invalidation change);
  void forget_held(uint64_t id);
  void send_due(connection& c, std::deque<held>& queue);
  void push(connection& c, std::span<const std::string> keys);

  const std::shared_ptr<commons> shared_;
  std::map<uint64_t, connection*> clients_;
  std::map<uint64_t, std::deque<held>> held_;  // by client, oldest first
  size_t held_bytes_ = 0;
  bool owes_all_ = false;
};

}  // namespace troupe::redis
