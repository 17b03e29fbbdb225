// How an empty node becomes a member of a running cluster.
//
// The node asks any member to add it as a learner, waits until it has the cluster's log, and then
// asks to become a voter. When a step fails, the node reports the reason once and tries again, for
// ever: a node that waits is easier to operate than one that gave up.
#pragma once

#include <functional>
#include <vector>

#include "actors/core/backoff.h"
#include "actors/messages/alarm.h"
#include "actors/messages/interfaces.h"
#include "caf/event_based_actor.hpp"
#include "caf/stateful_actor.hpp"

namespace troupe {

struct join_options {
  node_id id;
  std::string address;               // at which the other nodes reach this one
  uint64_t incarnation = 0;          // of its data directory
  bool voter = true;                 // false: the node stays a learner
  server_actor server;               // this node's own
  std::vector<std::string> members;  // their addresses, which are asked in turn
  std::function<peer_actor(const std::string& address)> connect = {};
  // These two are called from any thread: once, and with each new reason for a delay.
  std::function<void()> on_joined = {};
  std::function<void(const std::string& line)> on_waiting = {};
  // Why this node must not join the cluster of a member with this status; empty: it may.
  std::function<std::string(const status& member)> objection = {};
};

class join {
 public:
  using self_ptr = caf::event_based_actor*;

  join(self_ptr self, join_options options);

  void on_tick(const tick& t);

 private:
  using step = void (join::*)();
  struct contact {
    std::string address;
    peer_actor link;   // closed when the node has joined
    std::string said;  // the last reason that was reported for it
  };

  // The steps, in this order.
  void look();
  void look_at_cluster();
  void ask_to_be_added();
  void catch_up();
  void ask_to_vote();
  void finish();

  void judge(const status& cluster);
  template <class Reply, class Target, class Request, class Then>
  void ask(const Target& whom, Request request, step otherwise, const char* failed, Then then);
  void on_answer(const admin_reply& reply, step next, step otherwise);
  // Runs `next` later. Reports `why`, unless it was the last line or the node has only just
  // started.
  void again(step next, const std::string& why);

  self_ptr self_;
  join_options options_;
  instant began_;
  std::vector<contact> contacts_;  // the first one is asked
  step next_ = nullptr;
  alarm retry_;
  core::backoff backoff_;
};

struct join_state {
  static inline const char* name = "join";
  std::unique_ptr<join> me;
};

// The actor ends when the node has joined as its options say, or with the server.
caf::behavior join_behavior(caf::stateful_actor<join_state>* self, join_options options);

}  // namespace troupe
