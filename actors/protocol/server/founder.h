// Bootstraps the cluster from a node that has no data: because of its flags at the start, or when a
// caller asks for it (`initialize`).
//
// The founder asks all other voters, and writes the first membership when each has answered that it
// has no data either (core/founding.h decides). While some do not answer, the founder waits and
// logs which ones.
//
// Part of the server actor.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "actors/core/founding.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class founder : server_part {
 public:
  // `written`: the first membership is in the log.
  founder(const server_part& base, std::function<void()> written)
      : server_part(base), written_(std::move(written)) {}

  // Nothing is written before the cluster is bootstrapped, so a caller may try again with other
  // members.
  void begin(const core::membership& first, route asked_by);
  bool at_work() const { return founding_.has_value(); }
  // The log has a membership now: this one, or one that a leader sent.
  void on_membership();
  // Another node says that the cluster exists already, and this node has none of its log yet.
  bool cluster_exists() const { return cluster_exists_; }
  void on_tick(const tick& t);

 private:
  void ask_others();
  void on_reply(const core::vote_reply& reply);
  void write();
  void end();

  std::function<void()> written_;
  std::optional<core::founding> founding_;
  route asked_by_;
  std::set<node_id> waits_for_;  // as reported last
  bool cluster_exists_ = false;
  alarm again_;
};

}  // namespace troupe
