// What clients ask about the other members: ROLE, SENTINEL, WAIT and WAITAOF.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "actors/protocol/messages/interfaces.h"
#include "caf/io/broker.hpp"
#include "tools/node/gateway/connection/action.h"
#include "tools/node/gateway/sentinel.h"

namespace troupe::tools {

using poll_atom = caf::update_atom;  // for the owner of about_members: call poll()

class about_members {
 public:
  using told = std::function<void(const std::string&)>;  // one reply of RESP
  using failed = std::function<void(const caf::error&)>;

  // `names`: what the clients of a Sentinel call the master.
  about_members(caf::io::broker* self, server_actor server, std::vector<std::string> names)
      : self_(self), server_(std::move(server)), names_(std::move(names)) {}

  // Calls one of the two later.
  void ask(const redis::action& a, port_kind asked_at, told tell, failed fail);
  // The same. `then` gets the status of this node, and then those of members that answer soon.
  enum class scope : uint8_t { this_node, all };
  void survey(scope of, std::function<void(const std::vector<status>&)> then, failed fail);
  // Of a survey of all members.
  sentinel_view view_of(const std::vector<status>& answers, port_kind asked_at);
  const std::vector<std::string>& master_names() const { return names_; }
  // Asks the leader how far its followers are, for all clients that WAIT.
  void poll();

 private:
  struct waiter {
    size_t wanted;
    instant until;
    told tell;
    bool is_aof = false, wants_leader = false;
    std::optional<log_index> index = {};  // behind all of the client's writes
    size_t replicas = 0;                  // that are known to have it
    bool leader_has_it = false;

    void count(const status& leader);
    bool is_satisfied() const { return replicas >= wanted && (leader_has_it || !wants_leader); }
    std::string reply() const;
  };

  void on_polled(size_t asked_for, const status& leader);

  caf::io::broker* self_;
  server_actor server_;
  const std::vector<std::string> names_;
  std::map<node_id, std::pair<status, instant>> last_answers_;  // of the members
  std::vector<waiter> waiters_;
  bool polling_ = false;
};

}  // namespace troupe::tools
