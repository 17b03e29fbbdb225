// What the clients of one round ask of the node, in few messages: their writes are one proposal,
// and their reads of one mode one read. So many clients that each await their answer cost the node
// little more than one that pipelines.
//
// A connection asks for nothing that must stand behind an unanswered read, so the writes of a round
// go first.
#pragma once

#include <array>
#include <deque>
#include <memory>
#include <vector>

#include "actors/messages/interfaces.h"
#include "caf/io/broker.hpp"
#include "tools/gateway/about_node.h"
#include "tools/gateway/client.h"

namespace troupe::tools {

class requests {
 public:
  struct options {
    server_actor server;
    node_id node;
    duration deadline;  // after it, a write's outcome is unknown
    about_node::options about;
  };

  // `self` owns this object and sends the messages.
  requests(caf::io::broker* self, options o);

  void add(const std::shared_ptr<client>& who, redis::action a);
  // Sends what was added, unless that is little beside what is under way: then the next answer
  // does.
  void send();
  // Gives up what the node has not answered in time. Call it now and then.
  void look(instant now);
  // Then writes that free space are kept apart from others, which are refused.
  const bool& disk_full() const { return disk_full_; }
  about_node& about() { return about_; }

 private:
  struct part {
    std::shared_ptr<client> who;
    redis::ticket id;
    uint32_t count;  // of commands
  };
  struct batch {
    frames commands;
    size_t most = 0;  // bytes of answers
    std::vector<part> parts;
    bool frees = true;  // all its actions do

    bool has_room(const redis::action& a) const;
    void add(const std::shared_ptr<client>& who, redis::action a);
  };

  void send_all();
  void ask_about_node(const std::shared_ptr<client>& who, const redis::action& a);
  void send_writes();
  void send_reads(redis::read_mode mode);
  struct message {
    std::vector<part> parts;  // empty: it is answered
    instant until;
    caf::message_id response;
  };

  std::vector<part> take(message& answered);
  void on_failure(message& sent, bool writes, redis::failure why, std::string_view detail = {});
  template <class Message>
  void ask(Message m, std::vector<part> parts);
  request_id next_id();

  caf::io::broker* self_;
  options options_;
  about_node about_;
  uint64_t sent_ = 0;
  bool disk_full_ = false;
  batch writes_;
  std::array<batch, 4> reads_;                      // one for each mode
  uint32_t gathered_ = 0;                           // commands that were added and not sent
  uint32_t unanswered_ = 0;                         // commands that were sent
  std::deque<std::shared_ptr<message>> under_way_;  // oldest first, with some that are answered
};

}  // namespace troupe::tools
