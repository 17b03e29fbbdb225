// Learns which commands the members can read, and keeps others out of the log (command_format.h).
//
// Each reply of a follower has the hash of its description. The guard asks for the text only when
// that differs from the leader's own, as during a rolling upgrade.
//
// Part of the leader actor.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "actors/command_format.h"
#include "actors/context/node_context.h"
#include "actors/messages/alarm.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class format_guard {
 public:
  using self_ptr = leader_actor::pointer;

  // `changed` is called when is_ready may have another answer.
  format_guard(self_ptr self, const node_context& node, std::function<void()> changed);

  // The log has no commands yet. A founder that is silent until then is not waited for any more.
  void await_founders(instant until);
  void hear(node_id from, uint64_t hash, const std::function<peer_actor()>& link);
  void on_membership() { filter_ = nullptr; }
  void on_tick(const tick& t);

  // A quorum runs this program, and the other members have had a moment to answer.
  bool is_ready(const core::membership& members) const;
  // So many members run another program that the rest is no quorum.
  bool is_outnumbered(const core::membership& members) const;
  // As command_format::filter.
  std::optional<frames> filter(frames_view commands, const core::membership& members,
                               bool may_upgrade);

 private:
  struct member {
    uint64_t hash = 0;
    std::optional<std::string> description;  // nothing while it is asked for
    bool is_other_program = false;
  };

  void ask(node_id id, uint64_t hash, const peer_actor& link);
  void learn(node_id id, uint64_t hash, std::string description);
  const member* described(node_id id) const;
  bool has_heard_all(const core::membership& members) const;

  self_ptr self_;
  const node_context& node_;
  std::function<void()> changed_;
  std::map<node_id, member> members_;
  alarm grace_;
  command_format::filter filter_;  // null: to be made again
  bool is_new_cluster_ = false;
  bool may_upgrade_ = false;  // as it was made
};

}  // namespace troupe
