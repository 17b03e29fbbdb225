// What the clients of one round ask of the node, in few messages: their writes are one proposal,
// and their reads of one mode one read. So many clients that each await their answer cost the node
// little more than one that pipelines.
//
// A connection asks for nothing that must stand behind an unanswered read, so the writes of a round
// go first.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <memory>
#include <variant>
#include <vector>

#include "actors/programs/sessions/retry_queue.h"
#include "actors/protocol/messages/interfaces.h"
#include "caf/io/broker.hpp"
#include "tools/node/gateway/client.h"

namespace troupe::tools {

struct retry_options {
  duration timeout{0};   // for how long commands are repeated; 0: they are not
  uint64_t session = 0;  // a number that no other gateway has had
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
    // Gets the write of a client that caches keys, and calls `reply` now or later, in order.
    std::function<void(const outcome&, std::function<void()> reply)> on_tracked_write;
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
  using message = std::variant<propose, read>;
  using on_done = std::function<void(const outcome&)>;
  struct call : retry_state {
    message what;
    on_done done;
    outcome last;  // of the newest attempt
  };
  using call_queue = retry_queue<call>;

  static call_queue new_queue(uint64_t session);
  static message attempt_of(call_queue& queue, call& c);
  void send_all();
  void send_writes();
  void send_reads(redis::read_mode mode);
  void ask(redis::read_mode mode, message m, std::vector<part> parts);
  void enqueue(redis::read_mode mode, message m, instant now, on_done done);
  void on_outcome(const std::vector<part>& parts, const outcome& o, bool writes, bool late);
  void deliver(const std::vector<part>& parts, const outcome& o, bool writes);
  void advance(call_queue& queue);
  void send_attempts(call_queue& queue);
  template <class Message>
  void send_attempt(call_queue& queue, uint64_t number, Message m);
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
  std::array<call_queue, 4> queues_;
  std::deque<std::pair<caf::message_id, instant>> attempts_;  // and their deadlines, oldest first
  instant timer_;                                             // of the last retry_atom
};

}  // namespace troupe::tools
