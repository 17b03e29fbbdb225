// How many clients of each node have subscribed to what, for the replies to PUBLISH and PUBSUB.
// Delivery does not depend on it (message_feed.h).
//
// A node declares its numbers, and renews them while it has any. One that misses three renewals is
// forgotten. They are counted, since the time of the log leaps where there was no leader.
//
// Part of the replicated state. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "proto/ids.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::kv {

// The first byte of a topic. Its channel or pattern follows.
enum class topic_kind : char { channel = 'c', pattern = 'p', shard = 's' };

inline std::string topic_of(topic_kind kind, std::string_view name) {
  return std::string(1, static_cast<char>(kind)).append(name);
}

class channels {
 public:
  // By node and topic, the number of clients. The empty topic has the node's lease.
  using records = std::map<std::string, uint64_t>;

  static constexpr uint64_t lease_ms = 3000;
  // Of one node: its topics, and `overhead` for each.
  static constexpr size_t most_bytes = 16 << 20, overhead = 128;

  // `on_change` gets the key of each record that is added, changed or removed.
  explicit channels(std::function<void(const std::string& key)> on_change = nullptr)
      : on_change_(std::move(on_change)) {}

  // Applies an op::subscribers. False: the node must declare all its topics.
  bool declare(arguments args, bool is_complete, log_time now);
  void set_time(log_time now);
  // When set_time() has something to do; 0: never.
  log_time due() const;

  // Of all nodes.
  uint64_t subscribers(topic_kind kind, std::string_view name) const;
  void each(topic_kind kind,
            absl::FunctionRef<void(std::string_view name, uint64_t clients)> visit) const;

  const records& all() const { return records_; }
  bool restore(const records& all);

 private:
  void set(const std::string& key, uint64_t number);
  void forget(const std::string& node);

  const std::function<void(const std::string& key)> on_change_;
  records records_;
  std::set<std::string> nodes_;
  std::map<std::string, uint64_t> totals_;  // by topic
};

}  // namespace troupe::kv
