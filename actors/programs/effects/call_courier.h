// The call_courier actor: carries the calls of a program to their targets, and the
// responses back, while this node leads.
//
//   this actor's state ─oldest calls─► target's log ─results─► this actor's log
//
// Each target has one batch under way. Any step may be repeated, also by an earlier leader: a
// target knows the last call of each caller (caller_table.h), and only the oldest call takes a
// response.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "actors/programs/effects/call_table.h"
#include "actors/programs/effects/courier.h"
#include "actors/programs/sessions/server_rotation.h"

namespace troupe {

// The responses that a target's `results` make for the first of the `calls`. An entry is empty if
// no handler is to run for it (no_response_result).
numbered_entries responses_to(const actor_description& program, const numbered_entries& calls,
                              const types_envelope& results);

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

class call_courier final : public courier {
 public:
  call_courier(caf::actor_config& config, raft node, const actor_description* program);

  const char* name() const override { return "call_courier"; }
  void on_exit() override;

 private:
  std::optional<wanted_work> wanted() const override;
  bool deliver(std::string_view result) override;
  std::string describe(const std::string& target) const override;
  void on_failed(const std::string& target) override;

  void send_calls(const std::string& target, call_batches::batch batch, bool may_respond_late);
  void send_responses(const std::string& target, const numbered_entries& calls,
                      const types_envelope& results);
  std::string types_of(const numbered_entries& messages) const;

  std::map<std::string, server_rotation> servers_;  // by target
  std::string last_problem_;
  problem_slot state_problem_ = node_.make_problem_slot();
};

}  // namespace troupe
