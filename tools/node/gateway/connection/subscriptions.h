// The subscribers and monitors of one gateway.
//
// Messages come from this node's machine (kv/engine/message_feed.h). The cluster is told how many
// clients each topic has (kv/engine/channels.h), and a subscription begins at that entry of the
// log. If it cannot be told, the subscription is refused. It also ends at such an entry, and its
// end is confirmed after all messages before that, so a subscriber gets each message that counted
// it.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/node/gateway/connection/connection.h"

namespace troupe::redis {

class subscriptions {
 public:
  // Writes an entry, and calls back with its reply, which is empty after a failure; all in order.
  using proposer = std::function<void(std::string entry, std::function<void(std::string_view)>)>;

  // Without `propose` the cluster is not told, and there are only announcements.
  subscriptions(node_id node, std::shared_ptr<commons> shared, proposer propose);
  ~subscriptions() { shared_->monitor = nullptr; }
  subscriptions(const subscriptions&) = delete;
  subscriptions& operator=(const subscriptions&) = delete;

  // Runs an admin_request::subscribe and answers it, now or later. Call drop() before `c` ends.
  void change(connection& c, const action& a);
  void drop(connection& c);
  void deliver(const kv::message_feed::news& news);
  // A message of this node as a Sentinel. On the client port, a pattern that begins with `*` does
  // not get it: that is an application's.
  void announce(std::string channel, std::string payload);
  bool empty() const { return topics_.empty(); }
  // Every second or so.
  void on_tick();

 private:
  // From the command that adds it until its end is confirmed.
  struct subscription {
    connection* of = nullptr;
    std::optional<log_index> since;  // while it is confirmed
    uint32_t changes = 0;            // that are pending

    bool gets(log_index message) const { return since && message >= *since; }
  };
  struct audience {
    std::map<uint64_t, subscription> by_client;
    int64_t count = 0;  // for the cluster: without those that are leaving
  };
  // A change whose reply waits for a declaration.
  struct pending {
    ticket id = 0;
    uint64_t declaration = 0;  // its number
    bool adds = false;         // else it removes
    std::vector<std::string> topics = {};
    std::string reply = {};
    log_index at = {};  // of the declaration, once that is answered; 0: it has failed
  };
  struct held_message {
    log_index at;
    std::string topic, bytes;
  };
  // A client with such changes. Its messages wait for their places between the replies.
  struct waiting_client {
    connection* of = nullptr;
    std::deque<pending> changes;
    std::deque<held_message> messages;
    size_t bytes = 0;
    int ticks = 0;  // for which the first change has waited for this node's machine
  };

  std::string subscribe(connection& c, std::string_view command, words names,
                        std::vector<std::string>& added);
  std::string unsubscribe(connection& c, std::string_view command, words names,
                          std::vector<std::string>& removed);
  bool uncount(connection& c, const std::string& topic);
  void erase(const connection& c, const std::string& topic);
  void set_monitor(connection& c, bool on);
  void declare();
  void on_declared(std::string_view reply);
  void advance_all();
  void advance(waiting_client& w);
  void confirm(connection& c, const pending& p);
  bool gets(const connection& c, const held_message& m) const;
  void push_first(waiting_client& w);
  void route(const kv::message& m, bool to_wildcards);
  void deliver(const kv::message& m, const std::string& topic);

  const node_id node_;
  const std::shared_ptr<commons> shared_;
  const proposer propose_;
  std::map<std::string, audience> topics_;
  size_t bytes_ = 0;  // of all subscriptions
  std::map<uint64_t, connection*> monitors_;
  std::map<uint64_t, waiting_client> waiting_;
  std::set<std::string> changed_;  // since the last declaration
  bool is_known_ = false;          // the cluster has the other topics
  uint64_t declared_ = 0, answered_ = 0;
  log_index applied_;  // the last declaration, of any node, whose earlier messages have come
  uint64_t ticks_ = 0;
};

}  // namespace troupe::redis
