// The subscribers and monitors of one gateway.
//
// Messages come from this node's machine (kv/engine/message_feed.h). The cluster is told how many
// clients each topic has (kv/engine/channels.h), and a subscription begins at that entry of the
// log. If it cannot be told, the subscription is refused.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/gateway/connection/connection.h"

namespace troupe::redis {

class subscriptions {
 public:
  // Writes an entry, and calls back with its reply, which is empty after a failure; all in order.
  using proposer = std::function<void(std::string entry, std::function<void(std::string_view)>)>;

  subscriptions(node_id node, std::shared_ptr<commons> shared, proposer propose);
  ~subscriptions() { shared_->monitor = nullptr; }
  subscriptions(const subscriptions&) = delete;
  subscriptions& operator=(const subscriptions&) = delete;

  // Runs an admin_request::subscribe and answers it, now or later. Call drop() before `c` ends.
  void change(connection& c, const action& a);
  void drop(connection& c);
  // The feed has news.
  void deliver();
  // Every second or so.
  void on_tick();

 private:
  struct subscription {
    connection* of;
    uint64_t declaration;  // the number of the one that counts it first
    log_index since;
  };
  // A change whose reply waits for a declaration.
  struct pending {
    ticket id;
    uint64_t declaration;
    std::string reply;
    std::vector<std::string> topics;  // that it adds
  };
  struct held_message {
    log_index at;
    std::string topic, bytes;
  };
  // A client with such changes. Its messages wait behind their replies.
  struct waiting_client {
    connection* of = nullptr;
    std::deque<pending> changes;
    std::deque<held_message> messages;
    size_t bytes = 0;
  };

  std::string subscribe(connection& c, std::string_view command, words names,
                        std::vector<std::string>& added);
  std::string unsubscribe(connection& c, std::string_view command, words names);
  void remove(connection& c, const std::string& topic);
  void set_monitor(connection& c, bool on);
  void declare();
  void on_declared(std::string_view reply);
  void finish(waiting_client& w, log_index since, std::string_view refusal);
  subscription* find(const std::string& topic, uint64_t client);
  void deliver(const kv::message& m, const std::string& topic);

  const node_id node_;
  const std::shared_ptr<commons> shared_;
  const proposer propose_;
  std::map<std::string, std::map<uint64_t, subscription>> topics_;  // their clients by id
  size_t bytes_ = 0;                                                // of all subscriptions
  std::map<uint64_t, connection*> monitors_;
  std::map<uint64_t, waiting_client> waiting_;
  std::set<std::string> changed_;  // since the last declaration
  bool is_known_ = false;          // the cluster has the other topics
  uint64_t declared_ = 0, answered_ = 0;
  uint64_t ticks_ = 0;
};

}  // namespace troupe::redis
