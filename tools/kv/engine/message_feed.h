// Brings published messages from the machine of a node to its gateway, in the order of the log.
// Every replica applies every PUBLISH, so no message is lost with another node.
//
// Thread safe. Nothing here is part of the state.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "proto/ids.h"
#include "tools/kv/engine/channels.h"

namespace troupe::kv {

struct message {
  log_index at;
  topic_kind kind = topic_kind::channel;
  std::string channel, payload;
};

class message_feed {
 public:
  static constexpr size_t most_bytes = 64 << 20;

  struct news {
    std::vector<message> messages;
    bool gap = false;  // some are lost
  };

  // -- for the gateway --
  // `wake` is called from the machine's thread when there are news, and must not call this object.
  void on_news(std::function<void()> wake) {
    const std::lock_guard lock(mutex_);
    wake_ = std::move(wake);
  }
  news take() {
    const std::lock_guard lock(mutex_);
    bytes_ = 0;
    return std::exchange(news_, {});
  }
  std::atomic<bool> has_subscribers = false;
  std::atomic<uint32_t> notifications = 0;  // notifications.h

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
  // A snapshot has taken the place of some entries.
  void add_gap() {
    const std::lock_guard lock(mutex_);
    wake_if_idle();
    news_.gap = true;
  }

 private:
  void wake_if_idle() const {
    if (wake_ && news_.messages.empty() && !news_.gap) wake_();
  }

  std::mutex mutex_;
  std::function<void()> wake_;
  news news_;
  size_t bytes_ = 0;
};

}  // namespace troupe::kv
