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
#include "tools/gateway/client.h"
#include "tools/gateway/retry_queue.h"

namespace troupe::tools {

struct retry_options {
  duration timeout{0};   // for how long commands are repeated; 0: they are not
  uint64_t session = 0;  // a number that no other gateway has had
  std::function<bool()> has_sessions = [] { return false; };  // the cluster's machine version does
};

using retry_atom = caf::pending_atom;  // for the owner of `requests`: call look()

// Of a request to the node that got no answer.
redis::failure failure_after(const caf::error& e);

class requests {
 public:
  struct options {
    server_actor server;
    node_id node;
    duration deadline;  // of an attempt
    retry_options retries;
    std::function<void(const std::shared_ptr<client>&, const redis::action&)> on_admin;
  };

  // `self` owns this object and sends the messages.
  requests(caf::io::broker* self, options o);

  void add(const std::shared_ptr<client>& who, redis::action a);
  // A write of the gateway itself. Its reply is empty after a failure.
  void propose_own(std::string_view entry, std::function<void(std::string_view reply)> done);
  // Sends what was added, unless that is little beside what is under way: then the next answer
  // does.
  void send();
  // Gives up attempts that are not answered in time, and begins others. Call it now and then.
  void look(instant now);
  // Then writes that free space are kept apart from others, which are refused.
  const bool& disk_full() const { return disk_full_; }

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
    bool has_scripts = false;

    bool has_room(const redis::action& a) const;
    void add(const std::shared_ptr<client>& who, redis::action a);
  };

  void send_all();
  void send_writes();
  void send_reads(redis::read_mode mode);
  void ask(retry_queue& queue, retry_queue::message m, std::vector<part> parts);
  void on_outcome(const std::vector<part>& parts, const outcome& o, bool writes, bool late);
  void advance(retry_queue& queue);
  void send_attempts(retry_queue& queue);
  template <class Message>
  void send_attempt(retry_queue& queue, uint64_t call, Message m);
  request_id next_id();

  caf::io::broker* self_;
  options options_;
  uint64_t sent_ = 0;
  bool disk_full_ = false;
  batch writes_;
  std::array<batch, 4> reads_;  // one for each mode
  uint32_t gathered_ = 0;       // commands that were added and not sent
  uint32_t unanswered_ = 0;     // commands that were sent
  // For each mode of reads. Writes are in that of the linearizable ones, which must see them.
  std::array<retry_queue, 4> queues_;
  std::deque<std::pair<caf::message_id, instant>> attempts_;  // and their deadlines, oldest first
  instant timer_;                                             // of the last retry_atom
};

}  // namespace troupe::tools
