// Brings published messages from the machine of a node to its gateway, in the order of the log.
// Every replica applies every PUBLISH, so no message is lost with another node. The changes of keys
// that clients have cached come the same way, and so do the entries that XREAD waits for.
//
// Thread safe. Nothing here is part of the state.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "proto/ids.h"
#include "tools/node/kv/engine/channels.h"

namespace troupe::kv {

struct message {
  log_index at;
  topic_kind kind = topic_kind::channel;
  std::string channel, payload;
};

// For CLIENT TRACKING.
struct invalidation {
  log_index at;                    // 0: the key has expired or was evicted
  std::optional<std::string> key;  // empty: all keys
};

// For a client that waits in XREAD (stream_readers.h).
struct stream_reply {
  log_index at;
  uint64_t client = 0;
  std::string bytes;
};

class message_feed {
 public:
  static constexpr size_t most_bytes = 64 << 20;

  struct news {
    std::vector<message> messages;
    std::vector<invalidation> invalidations;
    std::vector<stream_reply> replies;
    log_index declared;  // the last op::subscribers, if there was one
    bool gap = false;    // some are lost
  };

  // -- for the gateway --
  // `wake` is called from the machine's thread when there are news, and must not call this object.
  void on_news(std::function<void()> wake) {
    const std::lock_guard lock(mutex_);
    wake_ = std::move(wake);
  }
  news take() {
    const std::lock_guard lock(mutex_);
    bytes_ = invalidation_bytes_ = reply_bytes_ = 0;
    is_idle_ = true;
    return std::exchange(news_, {});
  }
  std::atomic<bool> has_subscribers = false;
  std::atomic<bool> tracks_keys = false;
  std::atomic<uint32_t> notifications = 0;  // notifications.h
  std::atomic<uint64_t> own_clients = 0;    // the node_part of their numbers

  // -- for the machine --
  // Empties `messages`.
  void add(std::vector<message>& messages) {
    const std::lock_guard lock(mutex_);
    wake_if_idle();
    for (auto& m : messages) {
      news_.gap |= bytes_ > most_bytes;
      if (news_.gap) break;
      bytes_ += sizeof m + m.channel.size() + m.payload.size();
      news_.messages.push_back(std::move(m));
    }
    messages.clear();
  }
  // Empties `invalidations`. Too many of them become one of all keys.
  void add(std::vector<invalidation>& invalidations) {
    const std::lock_guard lock(mutex_);
    wake_if_idle();
    for (auto& i : invalidations) {
      invalidation_bytes_ += sizeof i + (i.key ? i.key->size() : 0);
      news_.invalidations.push_back(std::move(i));
    }
    invalidations.clear();
    if (invalidation_bytes_ <= most_bytes) return;
    news_.invalidations = std::vector<invalidation>(1);
    invalidation_bytes_ = 0;
  }
  // If not, readers get their entries by asking again.
  bool takes_replies() {
    const std::lock_guard lock(mutex_);
    return reply_bytes_ <= most_bytes;
  }
  void add(stream_reply reply) {
    const std::lock_guard lock(mutex_);
    wake_if_idle();
    reply_bytes_ += sizeof reply + reply.bytes.size();
    news_.replies.push_back(std::move(reply));
  }
  // All messages before this op::subscribers were added.
  void add_declaration(log_index at) {
    const std::lock_guard lock(mutex_);
    wake_if_idle();
    news_.declared = at;
  }
  // A snapshot has taken the place of some entries.
  void add_gap() {
    const std::lock_guard lock(mutex_);
    wake_if_idle();
    news_.gap = true;
  }

 private:
  void wake_if_idle() {
    if (std::exchange(is_idle_, false) && wake_) wake_();
  }

  std::mutex mutex_;
  std::function<void()> wake_;
  news news_;
  size_t bytes_ = 0, invalidation_bytes_ = 0, reply_bytes_ = 0;
  bool is_idle_ = true;  // there are no news
};

}  // namespace troupe::kv
