// The call_courier actor: carries the calls of a replicated actor to their targets, and the
// responses back, while this node leads.
//
//   this actor's state ─oldest calls─► target's log ─results─► this actor's log
//
// Each target has one batch under way. Any step may be repeated, also by an earlier leader: a
// target knows the last call of each caller (call_table.h), and only the oldest call takes a
// response.
#pragma once

#include <map>
#include <mutex>
#include <set>
#include <string>

#include "actors/compat/actor.h"
#include "actors/raft.h"
#include "actors/replicated/actor_description.h"
#include "actors/replicated/call_table.h"
#include "actors/replicated/server_rotation.h"
#include "actors/replicated/stall_report.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

// An extension of a node's handle: where its actor's targets are. Thread safe.
class call_targets {
 public:
  using lookup = std::function<std::vector<peer_actor>(const std::string& name)>;

  void add(const std::string& name, server_rotation::finder find);
  // For all other names.
  void set_fallback(lookup find);
  // None for an unknown name.
  std::vector<peer_actor> servers_of(const std::string& name) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, server_rotation::finder> named_;
  lookup fallback_;
};

class call_courier final : public compat::event_actor {
 public:
  call_courier(caf::actor_config& config, raft node, const actor_description* program);

  const char* name() const override { return "call_courier"; }
  caf::behavior make_behavior() override;
  void on_exit() override;

 private:
  using on_result = std::function<void(std::string_view result)>;

  void fetch(bool waits);
  void on_fetched(call_table::batches found);
  void send_calls(uint64_t identity, const std::string& target, numbered_entries calls);
  void send_responses(const std::string& target, const numbered_entries& calls,
                      const types_envelope& results);
  std::string types_of(const numbered_entries& messages) const;
  template <class Server>
  void write(const Server& at, const std::string& target, own_request::kind what,
             const types_envelope& content, on_result then);
  void on_failure(const std::string& target, const std::string& why);
  void on_done(const std::string& target);

  raft node_;
  const actor_description& program_;
  stall_report stalls_{node_};
  std::map<std::string, server_rotation> servers_;
  std::map<std::string, duration> timeouts_;  // of the next attempt for a target
  std::set<std::string> busy_;                // targets with a batch under way, or in a pause
  log_index fetched_at_;
};

}  // namespace troupe
